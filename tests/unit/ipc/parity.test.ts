/** Whatever the command line can do to a cluster, the app can, except `raftyard consul`. A new command or option needs an entry here. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { commandsOf } from '../../../scripts/lib/released.mjs';
import { styleIn } from '../../../src/main/cli/print/style.js';
import { buildProgram } from '../../../src/main/cli/program/index.js';
import { type Channel, channels } from '../../../src/shared/ipc/contract.js';
import { fakeIo } from '../cli/fake-io.js';

/** Why the app has no request for a command or an option. */
interface Reason {
  readonly because: string;
}
const because = (reason: string): Reason => ({ because: reason });

/** A field of a request, as `field` or `options.field`; or another channel. */
type Option = string | Reason;
type Command = Reason | readonly [channel: Channel, options?: Readonly<Record<string, Option>>];

const DIALOG = because('the app asks for the file or directory');
const LOCAL = because('acts on this computer, not on a cluster');
/** `--vault` selects where this computer keeps keys. The app has one store, and imports a cluster's keys from another with a recovery kit. */
const IMPORT_KEYS = 'secrets:restore';
/** `--on-change` runs a local command and changes no cluster. The app's background watch reports the same changes as notifications. */
const NOTIFICATIONS = 'cluster-list:watch';
const TWIN_IMAGE = because('selects the Consul of practice hosts, and does not act on the cluster');

/** Options that mean the same for every command. */
const COMMON: Readonly<Record<string, Option>> = {
  '--json': because('output format'),
  '--verbose': because('output format'),
  '--detailed-exitcode': because('exit code for scripts'),
  '--dry-run': because('the app shows every change before it is made'),
  '--yes': because('the app asks for confirmation'),
  '--vault': IMPORT_KEYS,
  '--vault-passphrase-file': because('the app asks for the passphrase'),
  '--vault-passphrase-fd': because('the app asks for the passphrase'),
  '--vault-passphrase-command': because('the app asks for the passphrase'),
  '--kit-passphrase-file': because('the app asks for the passphrase'),
  '--kit-passphrase-fd': because('the app asks for the passphrase'),
  '--force': because('the app writes to a new directory, or asks before it overwrites a file'),
  '--of': because('the open document'),
  '--consul': 'consul',
  '--consul-image': TWIN_IMAGE,
  '--expose-api': because('a confirmation on the plan page'),
  '--lose-service': because('a confirmation on the plan page'),
  '--close-port': because('a confirmation on the plan page'),
  '--break-lock': 'cluster:apply',
  '--continue-past': 'cluster:apply',
  '--no-snapshot': 'options.snapshot',
  '--image-archive': 'options.imageArchive',
};

const PLAN = {
  '--adopt': 'options.adopt',
  '--limit': 'options.limit',
  '--overwrite': 'options.overwrite',
  '--start-empty': 'options.startEmpty',
  '--keep-data': 'options.keepData',
  '--without-leader': 'options.withoutLeader',
};

const KEY_REQUEST = because('part of the request of kv:plan');
const KEYS = {
  '--datacenter': 'datacenter',
  '--anyway': because('the review shows the warnings'),
  '--allow-partial': because('the app warns that keys may be hidden'),
  '--recurse': 'kv:export',
  '--keys': 'kv:list',
  '--detailed': because('the app shows a key’s flags, index and lock beside its value'),
  '--base64': because('the app chooses how to show a binary value'),
  '--to': KEY_REQUEST,
  '--into': KEY_REQUEST,
  '--snapshot': KEY_REQUEST,
  '--prune': KEY_REQUEST,
  '--only': KEY_REQUEST,
  '--bucket': 'snapshots:download',
  '--from': 'kv:other-cluster',
  '--from-datacenter': KEY_REQUEST,
  '--from-path': KEY_REQUEST,
  '--from-vault': IMPORT_KEYS,
  '--from-passphrase-file': because('the app asks for the passphrase'),
  '--discard': 'kv:unfinished',
};

const COMMANDS: Readonly<Record<string, Command>> = {
  init: because('writes a document and connects to nothing; New cluster in the app'),
  validate: because('the app validates the document on every edit'),
  plan: [
    'cluster:plan',
    {
      ...PLAN,
      '--out': 'cluster:save-plan',
      '--host': because('output filter; the plan page has one too'),
    },
  ],
  apply: [
    'cluster:plan',
    {
      ...PLAN,
      '--install-docker': 'options.installDocker',
      '--install-wireguard': because('the plan page asks to confirm the installation'),
    },
  ],
  destroy: [
    'cluster:plan-destroy',
    { '--keep-data': 'keepData', '--no-snapshot': 'snapshot', '--overwrite': 'overwrite' },
  ],
  rehearse: ['cluster:rehearse'],
  import: [
    'cluster:import',
    {
      '--address': 'connect:open',
      '--host': 'hosts',
      '--identity': 'hosts',
      '--token': 'token',
      '--out': DIALOG,
    },
  ],
  pull: [
    'pull:fetch',
    {
      '--ours': because('the app asks for each conflict'),
      '--theirs': because('the app asks for each conflict'),
      '--resolve': because('the app asks for each conflict'),
      '--host': 'host',
      '--identity': 'host',
      '--out': DIALOG,
      '--cluster': 'pull:recover',
      '--workdir': 'pull:recover',
    },
  ],
  'new-id': because('edits the document and connects to nothing; Give this document a new ID in the app'),
  mute: because('changes only the document; Mute and Remove the mute in the app’s list of problems'),
  status: ['live:start'],
  watch: [
    'cluster-list:watch',
    {
      '--on-change': NOTIFICATIONS,
      '--until-problem': because('exit code for scripts'),
    },
  ],
  drift: ['live:drift'],
  history: ['cluster:history'],
  lookup: [
    'live:look-up',
    {
      '--node': 'node',
      '--from': 'from',
      '--datacenter': 'about',
      '--min-healthy': because('waits in scripts'),
      '--timeout': because('waits in scripts'),
    },
  ],
  containers: [
    'containers:list',
    {
      '--node': because('output filter'),
      '--all': because('output filter'),
      '--deregister': 'containers:remove-instance',
    },
  ],
  consul: because('the one exception: it runs Consul’s own CLI'),
  token: ['token:create', { '--ttl': 'ttlMs' }],
  logs: ['logs:start', { '--tail': 'tail', '--follow': because('the app always follows') }],
  restart: [
    'cluster:plan',
    {
      '--all': 'options.restart',
      '--from-start': 'options.restart',
      '--anyway': 'options.restart',
      '--restart-dependents': because('the app asks for confirmation'),
    },
  ],
  maintenance: [
    'live:maintenance',
    { '--node': 'node', '--service': 'service', '--on': 'on', '--off': 'on', '--reason': 'reason' },
  ],
  upgrade: [
    'cluster:upgrade',
    {
      '--to': 'version',
      '--plan': because('the app always shows the upgrade path first'),
      '--no-snapshot': 'cluster:plan',
      '--image-archive': 'cluster:choose-archive',
    },
  ],
  'kv list': ['kv:counts', KEYS],
  'kv get': ['kv:value', KEYS],
  'kv export': ['kv:export', KEYS],
  'kv search': ['kv:search', KEYS],
  'kv history': ['kv:history', KEYS],
  'kv put': ['kv:plan', KEYS],
  'kv copy': ['kv:plan', KEYS],
  'kv move': ['kv:plan', KEYS],
  'kv delete': ['kv:plan', KEYS],
  'kv import': ['kv:plan', KEYS],
  'kv diff': ['kv:plan', KEYS],
  'kv restore': ['kv:plan', KEYS],
  'kv sync': ['kv:plan', KEYS],
  'kv resume': ['kv:plan', KEYS],
  'min-quorum': ['cluster:plan'],
  'snapshot save': [
    'snapshots:save',
    {
      '--out': 'toFile',
      '--datacenter': 'datacenter',
      '--encrypt': 'encrypt',
      '--keep': 'keep',
      '--stale': 'stale',
      '--bucket': 'snapshots:upload',
    },
  ],
  'snapshot list': ['snapshots:list', { '--bucket': 'snapshots:in-bucket' }],
  'snapshot upload': ['snapshots:upload', { '--bucket': 'bucket' }],
  'snapshot download': [
    'snapshots:download',
    { '--out': 'toFile', '--encrypt': 'encrypt', '--bucket': 'bucket' },
  ],
  'snapshot inspect': ['snapshots:verify'],
  'snapshot verify': ['snapshots:verify'],
  'snapshot restore': [
    'snapshots:restore',
    {
      '--datacenter': 'snapshots:plan-restore',
      '--replace': 'cluster',
      '--keep-deleted-tokens': 'keepDeletedTokens',
      '--break-lock': 'breakLock',
    },
  ],
  'snapshot drill': ['snapshots:drill', { '--snapshot': 'file' }],
  'snapshot delete': ['snapshots:delete'],
  adopt: [
    'cluster:plan',
    {
      '--token': 'options.adoption',
      '--ca-key': 'options.adoption',
      '--undo': 'options.adoption',
      '--install-docker': 'options.installDocker',
      '--accept-loss': because('the app asks for confirmation'),
      '--accept-losses': because('the app asks for confirmation'),
    },
  ],
  recover: ['cluster:plan', { '--gone': 'options.recover', '--abandon': 'options.abandon' }],
  'app env': ['applications:env', { '--host': 'host' }],
  'app check': ['applications:check', { '--host': 'host', '--network': 'network' }],
  'app rotate': ['cluster:plan', { '--finish': 'options.rotation' }],
  rotate: [
    'cluster:plan',
    {
      '--ca': 'options.rotateCa',
      '--all': 'options.replaceAll',
      '--revoke': 'options.replaceAll',
      '--new-passphrase-file': because('the app asks for the passphrase'),
    },
  ],
  abandon: ['cluster:plan'],
  'acl-reset': ['cluster:plan'],
  'secrets kit': ['secrets:kit', { '--out': DIALOG }],
  'secrets restore': ['secrets:restore', { '--force': 'replace', '--into': because('the open document') }],
  'secrets share': ['secrets:share', { '--new-passphrase-file': because('the app asks for the passphrase') }],
  'secrets merge': ['secrets:merge'],
  'secrets reclaim': [
    'secrets:reclaim',
    { '--confirm': because('the app asks for confirmation'), '--dry-run': 'secrets:review-reclaim' },
  ],
  'secrets prometheus': ['secrets:prometheus', { '--out': DIALOG, '--renew': 'renew' }],
  'secrets ca': ['secrets:ca', { '--cert': DIALOG, '--key': DIALOG }],
  'secrets supply': ['secrets:supply', { '--cert': DIALOG, '--key': DIALOG }],
  'secrets hosts': ['secrets:hosts', { '--out': DIALOG }],
  'secrets certificates': ['secrets:certificates', { '--out': DIALOG }],
  'fetch-image': [
    'cluster:fetch-image',
    { '--out': LOCAL, '--architecture': because('taken from the plan’s hosts') },
  ],
  pin: ['cluster:pin', { '--remove': because('an edit of the image field') }],
  export: ['export:save', { '--out': DIALOG, '--format': 'format', '--style': 'style', '--zip': 'zip' }],
  lab: LOCAL,
  'range up': LOCAL,
  'range status': LOCAL,
  'range down': LOCAL,
  'range tidy': LOCAL,
  'range topology': LOCAL,
  doctor: [
    'doctor:diagnose',
    {
      '--address': 'target',
      '--host': 'target',
      '--hosts-from': 'target',
      '--identity': 'target',
      '--token': 'target',
      '--report': 'doctor:save-report',
      '--fix': 'doctor:repair',
      '--gone': 'doctor:repair',
      '--keep': because('selects which commands are shown; the app has those of every side'),
      '--from': because('evaluates a file, and contacts no cluster'),
      '--since': because('the app shows the last 24 hours'),
      '--load': because('slows busy agents, so the app shows only the findings from their metrics'),
    },
  ],
  completion: LOCAL,
  complete: LOCAL,
  man: LOCAL,
};

const all = Object.entries(
  commandsOf(buildProgram(fakeIo(), styleIn('en', false), async () => undefined, '0')),
);
const commands = all
  .filter(([name]) => !all.some(([other]) => other.startsWith(`${name} `)))
  .map(([name, { options }]) => ({
    name: name.replace('raftyard ', ''),
    options: options.map((one) => one.name),
  }));

const renderer = readdirSync('src/renderer', { recursive: true, encoding: 'utf8' })
  .filter((file) => /\.tsx?$/.test(file))
  .map((file) => readFileSync(join('src/renderer', file), 'utf8'))
  .join('\n');

const isCalled = (channel: string): boolean => channel in channels && renderer.includes(`'${channel}'`);

/** Returns whether the request has the field, and the renderer uses its name. */
const hasField = (channel: Channel, path: string): boolean =>
  path
    .split('.')
    .reduce<unknown>(
      (schema, field) =>
        schema instanceof z.ZodObject && renderer.includes(field) ? schema.shape[field] : undefined,
      channels[channel].request,
    ) !== undefined;

describe('the app', () => {
  it('accounts for every command, and for no other', () => {
    expect(commands.map(({ name }) => name).sort()).toEqual(Object.keys(COMMANDS).sort());
  });

  it('calls a channel for every command that acts on a cluster, with each of its options', () => {
    const gaps = commands.flatMap(({ name, options }) => {
      const entry = COMMANDS[name];
      if (entry === undefined || 'because' in entry) return [];
      const [channel, own = {}] = entry;
      const missing = options.filter((option) => {
        const place = own[option] ?? COMMON[option];
        if (typeof place !== 'string') return place === undefined;
        return !(place.includes(':') ? isCalled(place) : hasField(channel, place));
      });
      return [...(isCalled(channel) ? [] : [name]), ...missing.map((option) => `${name} ${option}`)];
    });
    expect(gaps).toEqual([]);
  });

  it('takes a saved plan, as apply does', () => {
    expect([isCalled('cluster:open-plan'), hasField('cluster:plan', 'saved')]).toEqual([true, true]);
  });
});
