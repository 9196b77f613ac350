/** An operator who follows the README with hosts at imitated providers, and an application that calls services by name. */
import { expect, vi } from 'vitest';
import { Operator } from '../export/by-readme.js';
import { type GroupRule, leaveProviders, moveToProviders, natAddress, operator } from './providers.js';
import { bareHosts, CONSUL, RESTART_DOCKER, range } from './range.js';
import { callByName, HOSTS, onRented } from './rented.js';
import { installWireguardGo, offerTools, removeWireguard } from './wireguard.js';

export const SOON = { timeout: 180_000, interval: 1000 };
export const saying = (code: number, text: string) => ({ code, text: expect.stringContaining(text) });

export class OutsideOperator extends Operator {
  #onRange = '';

  /** Moves the hosts to providers. They have wireguard-go, and can install wireguard-tools. */
  async rent(rules: readonly GroupRule[]): Promise<void> {
    await this.init(HOSTS.length, '--service-discovery');
    this.#onRange = this.document;
    await installWireguardGo(this.topology);
    await offerTools(this.topology);
    await moveToProviders(rules, HOSTS);
    vi.stubEnv('RAFTYARD_HOME', this.home);
  }

  async giveBack(): Promise<void> {
    vi.unstubAllEnvs();
    await leaveProviders(HOSTS);
    await Promise.all(HOSTS.map(removeWireguard));
    this.write(this.#onRange);
    await bareHosts(this.topology);
    await Promise.all(HOSTS.map((host) => onRented(host, RESTART_DOCKER)));
  }

  /** Runs the README's `init`, with the hosts' names. */
  async initOutside(hosts: readonly string[], ...options: string[]): Promise<void> {
    const list = `${this.file}.ini`;
    this.write(`[all]\n${hosts.map((host) => `${host} ansible_host=${natAddress(host)}\n`).join('')}`, list);
    const given = [
      '--user',
      'root',
      '--identity',
      range.identity,
      '--image',
      CONSUL,
      '--service-discovery',
      ...options,
    ];
    const made = await operator('init', '--hosts-from', list, ...given, '--out', this.file, '--force');
    expect(made.code, made.stderr).toBe(0);
  }

  /** Returns the arguments of a command for the document. */
  words(command: string, ...args: string[]): string[] {
    return [
      command,
      this.file,
      ...args,
      '--accept-new-host-keys',
      '--allow-secret-references',
      '--vault-passphrase-file',
      this.passphrase,
    ];
  }

  /** Runs a command on the operator's machine, which reaches the hosts at their public addresses. */
  async outside(command: string, ...args: string[]) {
    const { code, stdout, stderr } = await operator(...this.words(command, ...args));
    return { code, text: `${stdout} ${stderr}`.replace(/\s+/g, ' ') };
  }

  async apply(...options: string[]): Promise<void> {
    const { code, text } = await this.outside('apply', '--yes', '--install-wireguard', ...options);
    expect(code, text.slice(-3000)).toBe(0);
  }

  async expectNoChange(): Promise<void> {
    expect(await this.outside('plan')).toMatchObject(saying(0, ' 0 changes'));
  }

  async untilHealthy(): Promise<void> {
    await expect.poll(() => this.outside('status'), SOON).toMatchObject({ code: 0 });
  }
}

/** Calls a service from the container `caller` while `work` runs, and counts the calls that fail or take over three seconds, and those among them that found no address. */
export async function lostDuring(host: string, service: string, port: number, work: () => Promise<unknown>) {
  const count = { sent: 0, lost: 0, unresolved: 0 };
  let isOver = false;
  const calling = (async () => {
    for (; !isOver; count.sent++) {
      const outcome = await callByName(host, 'caller', `${service}.service.consul`, port);
      if (outcome !== 'answered') count.lost++;
      if (outcome === 'unresolved') count.unresolved++;
      await onRented(host, 'sleep 0.3');
    }
  })();
  await work().finally(() => {
    isOver = true;
  });
  await calling;
  process.stdout.write(
    `${service}: ${count.lost} of ${count.sent} calls lost, ${count.unresolved} at the lookup\n`,
  );
  expect(count.sent).toBeGreaterThan(3);
  return count;
}
