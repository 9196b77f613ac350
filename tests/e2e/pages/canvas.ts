import type { Locator } from 'playwright';
import { expect } from 'vitest';
import { Screen } from './screen.js';

interface Point {
  readonly x: number;
  readonly y: number;
}

/** The canvas: node cards in their datacenters. */
export class CanvasPage extends Screen {
  node(name: string): Locator {
    return this.page.getByTestId(`node-card-${name}`);
  }

  /** The status of a node's agent. */
  status(name: string): Locator {
    return this.page.getByTestId(`node-status-${name}`);
  }

  /** The row of a service, or of a container without one, on a node's card. */
  row(node: string, name: string): Locator {
    return this.page.getByTestId(`node-rows-${node}`).getByTestId(`row-${name}`);
  }

  datacenter(name: string): Locator {
    return this.page.getByTestId(`datacenter-${name}`);
  }

  async centreOf(locator: Locator): Promise<Point> {
    const box = await locator.boundingBox();
    if (box === null) throw new Error('not on the screen');
    return { x: box.x + box.width / 2, y: box.y + box.height / 2 };
  }

  /** Drags a card as a user would: press, move a little, move to the target, release. */
  async drag(name: string, to: Point): Promise<void> {
    const from = await this.centreOf(this.node(name));
    await this.page.mouse.move(from.x, from.y);
    await this.page.mouse.down();
    await this.page.mouse.move(from.x + 12, from.y + 12, { steps: 4 });
    await this.page.mouse.move(to.x, to.y, { steps: 12 });
    await this.page.mouse.up();
  }

  /** Waits until an element has stopped moving. */
  async stands(locator: Locator): Promise<void> {
    let last = '';
    await expect
      .poll(async () => {
        const now = JSON.stringify(await locator.boundingBox());
        const still = now === last;
        last = now;
        return still;
      })
      .toBe(true);
  }

  async zoom(): Promise<number> {
    return await this.page
      .locator('.react-flow__viewport')
      .evaluate((element) => new DOMMatrix(getComputedStyle(element).transform).a);
  }

  /** Returns the nodes whose cards are fully visible. */
  async inSight(names: readonly string[]): Promise<string[]> {
    const pane = await this.page.getByTestId('canvas').boundingBox();
    const boxes = await Promise.all(names.map((name) => this.node(name).boundingBox()));
    return names.filter((_, i) => {
      const box = boxes[i] ?? null;
      if (box === null || pane === null) return false;
      return (
        box.x >= pane.x &&
        box.y >= pane.y &&
        box.x + box.width <= pane.x + pane.width &&
        box.y + box.height <= pane.y + pane.height
      );
    });
  }
}
