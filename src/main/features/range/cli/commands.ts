import { RaftyardError } from '../../../../shared/errors.js';
import { hostsIn, msg } from '../../../../shared/text/index.js';
import { defined } from '../../../../shared/values/defined.js';
import type { App } from '../../../cli/app.js';
import { writeNew } from '../../../cli/documents.js';
import { declined, EXIT } from '../../../cli/exit.js';
import { noteOf } from '../../../cli/print/progress.js';
import { type Style, table } from '../../../cli/print/style.js';
import type { RangeStatus, RangeTopologyOptions, RangeUpOptions } from '../../../range/index.js';

export interface RangeOptions {
  readonly name: string;
}

export interface RangeUpCommandOptions extends RangeOptions {
  readonly hosts?: number;
  /** Paths as typed. */
  readonly consul?: readonly string[];
  readonly consulImage?: readonly string[];
  readonly suite?: NonNullable<RangeUpOptions['suite']>;
  readonly bare?: boolean;
  readonly yes?: boolean;
}

const ABOUT = [
  msg`Practice hosts are containers on this computer that run systemd, sshd, a Docker Engine and firewalld.`,
  msg`They need extensive privileges: nearly all capabilities, no seccomp or AppArmor confinement, and access to this computer’s cgroups.`,
  msg`Programs in them can do almost everything that root can do on this computer.`,
  msg`Use them for practice only, and remove them afterwards (raftyard range down).`,
  msg`The first start installs missing packages and builds an image.`,
];

function rangeLines(raw: RangeStatus, style: Style): string[] {
  const { say } = style;
  const range = say(raw);
  const starting = raw.starting && msg`starting…`;
  const rows = range.hosts.map((host) => [
    `  ${host.name}`,
    say(starting ?? (host.running ? msg`up` : msg`down`)),
    host.address,
    `ssh -i ${range.identity} -p ${host.sshPort} ${host.user}@127.0.0.1`,
  ]);
  const up = range.hosts.filter((host) => host.running).length;
  return [
    `${style('cyan', range.name)}: ${say(starting ?? msg`${up} of ${hostsIn(range.hosts.length)} up`)}`,
    ...table(rows),
    `  ${say(msg`images: ${range.images}`)}`,
  ];
}

const isUp = (range: RangeStatus): boolean =>
  range.starting !== true && range.hosts.length > 0 && range.hosts.every((host) => host.running);

/** Explains practice hosts, and asks whether to start them. @throws RaftyardError cancelled; the reason if they cannot work here */
export async function agreeToHosts(app: App): Promise<void> {
  const here = await (await app.services.range()).rangeAvailability();
  if (!here.available) {
    const { code, message, hint } = here.problem;
    throw new RaftyardError(code, msg`${message}`, hint === undefined ? {} : { hint: msg`${hint}` });
  }
  for (const line of ABOUT) app.err.line(line);
  if (!(await app.confirm(msg`Start them?`))) throw declined();
}

/** `raftyard range up`: asks for confirmation before a range's first start. */
export async function rangeUp(app: App, options: RangeUpCommandOptions): Promise<number> {
  app.requireConfirmable(options.yes, 'range up');
  const services = await app.services.range();
  const before = await services.rangeStatus(options.name);
  if (before === null && options.yes !== true) await agreeToHosts(app);
  const range = await services.rangeUp({
    name: options.name,
    onProgress: noteOf(app),
    signal: app.signal,
    hosts: options.hosts,
    consul: options.consul,
    consulImages: options.consulImage,
    ...(options.suite === undefined ? {} : { suite: options.suite }),
    bare: options.bare,
  });
  app.err.setLive([]);
  if (app.json) {
    app.event({ type: 'range', up: isUp(range), ...range });
    return EXIT.good;
  }
  for (const line of rangeLines(range, app.style)) app.out.line(line);
  const named = options.name === 'default' ? '' : ` --name ${options.name}`;
  const next = msg`Next: raftyard range topology${named} --out practice.raftyard && raftyard apply practice.raftyard`;
  app.notify(options.bare === true ? msg`${next} --install-docker` : next);
  return EXIT.good;
}

/** `raftyard range status`: exit code 1 if the range does not exist, is starting, or one of its hosts is down. */
export async function rangeStatus(app: App, options: RangeOptions): Promise<number> {
  const range = await (await app.services.range()).rangeStatus(options.name);
  const up = range !== null && isUp(range);
  if (app.json)
    app.result<'range status'>(range === null ? { name: options.name, up, hosts: [] } : { ...range, up });
  else if (range === null) app.out.line(msg`There is no practice range named ${options.name}.`);
  else for (const line of rangeLines(range, app.style)) app.out.line(line);
  return up ? EXIT.good : EXIT.failed;
}

/** `raftyard range down` */
export async function rangeDown(app: App, options: RangeOptions): Promise<number> {
  const removed = await (await app.services.range()).rangeDown(options.name, { onProgress: noteOf(app) });
  app.err.setLive([]);
  if (app.json) app.event({ type: 'range', name: options.name, up: false, removed });
  else
    app.out.line(
      removed
        ? msg`Removed the practice range ${options.name}.`
        : msg`There is no practice range named ${options.name}.`,
    );
  return EXIT.good;
}

export interface RangeTopologyCommandOptions extends RangeOptions, Omit<RangeTopologyOptions, 'id'> {
  readonly out?: string;
  readonly force?: boolean;
}

/** `raftyard range topology --out FILE` */
export async function rangeTopology(app: App, options: RangeTopologyCommandOptions): Promise<number> {
  const { name, out, force, image, bootstrap, api, firewall, user, data, servers, clients } = options;
  const wanted = { image, bootstrap, api, firewall, user, data, servers, clients };
  const text = (await app.services.range()).rangeTopology(name, defined(wanted));
  if (out !== undefined) await writeNew(out, text, force === true);
  if (app.json) app.result<'range topology'>(out === undefined ? { document: text } : { file: out });
  else if (out === undefined) app.io.stdout.write(text);
  else app.out.line(msg`Wrote ${out}. Deploy the cluster with: raftyard apply ${out}`);
  return EXIT.good;
}
