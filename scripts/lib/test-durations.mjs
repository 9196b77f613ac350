/** A Vitest reporter that writes each file's duration. The JSON reporter omits `beforeAll`, where most clusters are deployed. */
import { writeFileSync } from 'node:fs';

export default class Durations {
  #output;

  onInit({ config }) {
    this.#output = config.outputFile.durations;
  }

  onTestRunEnd(modules) {
    const files = modules.map((module) => {
      const { collectDuration, duration } = module.diagnostic();
      return { file: module.relativeModuleId, took: collectDuration + duration };
    });
    writeFileSync(this.#output, JSON.stringify(files));
  }
}
