import { Button } from '@mantine/core';
import { type ReactNode, useState } from 'react';
import { msg } from '../../shared/text/index.js';
import { useSay } from '../i18n/index.js';

interface PagedProps<T> {
  readonly items: readonly T[];
  /** Number of items shown at first, and added by each click. */
  readonly step: number;
  /** The element around the button. */
  readonly as?: 'div' | 'li';
  children(item: T): ReactNode;
}

/** Renders the beginning of a list that can have thousands of items, and more on request. */
export function Paged<T>({ items, step, as: Row = 'div', children }: PagedProps<T>) {
  const say = useSay();
  const [count, setCount] = useState(step);
  return (
    <>
      {items.slice(0, count).map((item) => children(item))}
      {items.length > count && (
        <Row>
          <Button
            variant="subtle"
            size="compact-sm"
            onClick={() => setCount(count + step)}
            data-testid="show-more"
          >
            {say(msg`Show more (${count} of ${items.length} shown)`)}
          </Button>
        </Row>
      )}
    </>
  );
}
