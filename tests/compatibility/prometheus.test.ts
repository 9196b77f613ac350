import { expect, it } from 'vitest';
import { shell, story } from './applications/reader.js';

const reader = story({
  docker01: ['prom/prometheus'],
  docker02: ['prom/node-exporter', 'nginx'],
  docker03: ['prom/node-exporter'],
});
const DISCOVERED = { timeout: 120_000, interval: 2000 };

interface Target {
  readonly labels: { readonly job: string; readonly instance: string };
  readonly health: string;
}

async function targets(): Promise<string[]> {
  const { data } = JSON.parse(await shell('docker01', 'curl -s -m 10 127.0.0.1:9090/api/v1/targets'));
  return (data.activeTargets as readonly Target[])
    .map(({ labels, health }) => `${labels.job} ${labels.instance} ${health}`)
    .toSorted();
}

const exporters = (...hosts: string[]): string[] =>
  hosts.map((host) => `node-exporter ${reader().addressOf(host)}:9100 up`).toSorted();

it('discovers and scrapes the containers that have the tag, and no others', async () => {
  await reader().apply('shop.raftyard', 'shop.raftyard, for Prometheus');
  await reader().up('docker01', 'prometheus');
  await reader().up('docker02', 'web');
  for (const host of ['docker02', 'docker03']) await reader().up(host, 'exporter');
  await expect.poll(targets, DISCOVERED).toEqual(exporters('docker02', 'docker03'));
}, 600_000);

it('drops a target whose container stops', async () => {
  await reader().compose('docker03', 'exporter', 'stop');
  await expect.poll(targets, DISCOVERED).toEqual(exporters('docker02'));
  await reader().life.nothingLeft();
});
