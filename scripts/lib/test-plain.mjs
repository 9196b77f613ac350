/** Vitest's default reporter, printing only whole lines, so that two runs can share a terminal. */
import { DefaultReporter } from 'vitest/node';

export default class PlainReporter extends DefaultReporter {
  constructor() {
    super({ isTTY: false });
  }
}
