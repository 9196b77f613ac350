/** The import table of the design: one direction, shared is pure, I/O at the edges. */
const only = (name, from, allowed) => ({
  name,
  severity: 'error',
  from: { path: from },
  to: { path: '^(src|node_modules)/', pathNot: allowed },
});
/** Messages: whoever says something to a person makes them. */
const text = '^src/shared/text/';
/** What everything stands on: messages, the parsers and rules of single values, the tables of Consul's versions, readings, availability, groupBy and memo. */
const ground = '^src/shared/((text|values|versions|probes)/|group-by|memo|steps|reading|availability)';
/** These layers' folders in every capability, and their parts of the contract. */
const capability = (layers) => `^src/shared/capabilities/([^/]+/(${layers})/|contract/(${layers})\\.ts)`;
const contract = '^src/(shared/capabilities/contract/|main/capabilities/contract\\.ts)';
const capabilityNames = '^src/shared/capabilities/contract/index';
/** The one file of each layer that lists the capabilities. */
const capabilityLists = '^src/(shared/(topology|desired|plan|export)|main/engine)/capabilities\\.ts';
/** The list of the images that capabilities run. */
const capabilityImages = '^src/shared/desired/capability-images\\.ts';
/** The folder of a feature or capability in the main process; its front ends are in `cli` and `ipc`. */
const unit = '^src/main/(features|operations|capabilities)/[^/]+/';
const workflows = `${unit}(?!cli/|ipc/)`;
/** The folders of the engine. Each may import only those before it. */
const ENGINE =
  'state secrets agents access acl lineage snapshots observe preflight settle apply runner'.split(' ');
const inEngine = (folders) => `^src/main/engine/(${folders.join('|')})/`;
const npm = (...names) => names.map((n) => `^node_modules/${n}/`);
module.exports = {
  forbidden: [
    { name: 'no-circular', severity: 'error', from: {}, to: { circular: true } },
    {
      name: 'resolves',
      comment: 'an import that the check cannot see is an import that it cannot judge',
      severity: 'error',
      from: { path: '^src/' },
      to: { couldNotResolve: true },
    },
    {
      name: 'shared-is-pure',
      comment: 'no Node and no main process in the domain',
      severity: 'error',
      from: { path: '^src/shared/' },
      to: { path: '^src/(main|preload|renderer)/' },
    },
    {
      name: 'shared-has-no-node',
      severity: 'error',
      from: { path: '^src/shared/' },
      to: { dependencyTypes: ['core'] },
    },
    {
      name: 'core-knows-no-capability',
      comment: 'core reaches capabilities through the contract',
      severity: 'error',
      from: {
        path: '^src/(shared|main)/',
        pathNot: [
          '^src/(shared|main)/capabilities/(?!contract)',
          capabilityLists,
          // They register a capability's own commands and channels.
          '^src/(shared/ipc/|main/app/operations\\.ts|main/cli/program/index\\.ts)',
          capabilityImages,
          // It prints the registrar's example.
          '^src/main/operations/apply/cli/first-service\\.ts',
          // They deregister an instance with the registrar's operation, and check whether it would return.
          '^src/main/operations/(deregister|doctor-fix)/',
          '^src/main/operations/maintenance/instances/',
          // It judges a container by the registrar's readings, and restarts it through `redeploy`.
          '^src/main/operations/start-container/',
        ],
      },
      to: { path: '^src/(shared|main)/capabilities/', pathNot: contract },
    },
    {
      name: 'the-image-list-imports-only-images',
      severity: 'error',
      from: { path: capabilityImages },
      to: { path: '^src/(shared|main)/capabilities/', pathNot: [contract, '/desired/image'] },
    },
    {
      name: 'lists-import-only-parts',
      severity: 'error',
      from: { path: capabilityLists },
      to: { path: '^src/(shared|main)/capabilities/', pathNot: [contract, '/index\\.ts$'] },
    },
    {
      name: 'capability-files-have-a-layer',
      severity: 'error',
      from: {},
      to: {
        path: '^src/shared/capabilities/',
        pathNot: [contract, capability('document|desired|labels|plan|export|live')],
      },
    },
    only('capability-names', capabilityNames, [ground]),
    only('digest', '^src/shared/digest', ['^src/shared/errors', ...npm('@noble/hashes')]),
    only('text', text, [text, '^src/shared/group-by']),
    only('availability', '^src/shared/availability', [text, '^src/shared/errors']),
    only('errors-alone', '^src/shared/errors', [text]),
    only('user-files', '^src/shared/user-files', ['^src/shared/errors', ground, ...npm('@exodus/bytes')]),
    only('values', '^src/shared/values/', ['^src/shared/(values/|group-by)', ...npm('ipaddr\\.js')]),
    only('versions', '^src/shared/versions/', [ground]),
    only(
      'topology',
      ['^src/shared/topology/', capability('document')],
      [
        '^src/shared/topology/',
        capability('document'),
        capabilityNames,
        '^src/shared/(errors|doctor/codes|digest)',
        ground,
        ...npm('zod', 'yaml', 'diff', 'fastest-levenshtein'),
      ],
    ),
    only('consul', '^src/shared/consul/', [
      '^src/shared/(consul|topology)/',
      '^src/shared/errors',
      ground,
      ...npm('zod'),
    ]),
    only('shell', '^src/shared/shell/', ['^src/shared/shell/', '^src/shared/errors', ground]),
    only(
      'desired',
      ['^src/shared/(desired|features)/', capability('desired|labels')],
      [
        '^src/shared/features/',
        capability('desired|labels'),
        capability('document'),
        capabilityNames,
        '^src/shared/(desired|consul|topology|shell|digest)',
        '^src/shared/errors',
        ...npm('fastest-levenshtein'),
        ground,
        '^src/shared/clean',
        ...npm('yaml', 'diff', 'smol-toml'),
      ],
    ),
    only(
      'plan',
      ['^src/shared/plan/', capability('plan')],
      [
        capability('desired|labels'),
        capability('document|plan'),
        capabilityNames,
        '^src/shared/(plan|desired|consul|topology|shell|digest)',
        '^src/shared/errors',
        ground,
        '^src/shared/clean',
        ...npm('zod'),
      ],
    ),
    only('shared-operations', '^src/shared/operations/', [
      capability('desired|labels|document|plan'),
      capabilityNames,
      '^src/shared/(operations|plan|desired|consul|topology|shell|digest|errors|clean)',
      ground,
      ...npm('yaml', 'smol-toml', 'zod'),
    ]),
    only(
      'export',
      ['^src/shared/export/', capability('export')],
      [
        capability('desired|labels'),
        capability('document|export'),
        capabilityNames,
        '^src/shared/(export|desired|consul|topology|shell|digest)',
        '^src/shared/errors',
        ground,
        ...npm('yaml'),
      ],
    ),
    only('lib', '^src/main/lib/', ['^src/main/lib/', '^src/shared/(errors|steps)', text]),
    {
      name: 'one-way-to-wait',
      comment: 'pauses that an abort ends: pause and pollUntil of src/main/lib/wait.ts',
      severity: 'error',
      from: { path: '^src/', pathNot: '^src/main/lib/wait' },
      to: { path: '^(node:)?timers/promises$' },
    },
    only('host', '^src/main/host/', ['^src/main/(host|store|lib)/', '^src/shared/', '^node_modules/']),
    only('consul-client', '^src/main/consul/', [
      '^src/main/(consul|host|lib)/',
      '^src/shared/',
      '^node_modules/',
    ]),
    only('store', '^src/main/store/', ['^src/main/(store|lib)/', '^src/shared/', '^node_modules/']),
    only('range', '^src/main/range/', [
      '^src/main/(range|host|store|lib)/',
      '^src/shared/',
      '^node_modules/',
    ]),
    only('probes', '^src/main/probes/', [
      '^src/main/(probes|host|consul|store|lib)/',
      '^src/shared/(?!operations/)',
      '^node_modules/',
    ]),
    only('engine', '^src/main/engine/', [
      '^src/main/(engine|probes|host|consul|store|lib)/',
      '^src/main/capabilities/[^/]+/index',
      contract,
      '^src/shared/(?!operations/)',
      '^node_modules/',
    ]),
    ...ENGINE.slice(0, -1).map((folder, index) => ({
      name: `engine-${folder}-imports-nothing-above`,
      severity: 'error',
      from: { path: inEngine([folder]) },
      to: { path: [inEngine(ENGINE.slice(index + 1)), '^src/main/engine/(index|session)\\.ts'] },
    })),
    {
      name: 'engine-folders-have-a-position',
      severity: 'error',
      from: {},
      to: { path: '^src/main/engine/[^/]+/', pathNot: inEngine(ENGINE) },
    },
    {
      name: 'only-the-runner-locks-and-records',
      severity: 'error',
      from: { pathNot: '^src/main/engine/runner/(run|record|locks|open-work)\\.ts' },
      to: { path: '^src/main/engine/runner/(locks|host-lock|record)\\.ts' },
    },
    {
      name: 'operations-start-from-the-list',
      severity: 'error',
      from: { pathNot: '^src/main/operations/cluster\\.ts' },
      to: { path: '^src/main/engine/runner/(run|planned)\\.ts' },
    },
    only(
      'workflows',
      [workflows, '^src/main/capabilities/contract'],
      [
        workflows,
        contract,
        '^src/main/operations/(cluster|registry)',
        '^src/main/(engine|probes|twin|host|consul|store|lib)/',
        '^src/main/range/(index|types)',
        '^src/shared/',
        '^node_modules/',
      ],
    ),
    only('operation-list', '^src/main/operations/[^/]+\\.ts', [
      '^src/main/operations/(registry|.+/definition)',
      '^src/main/engine/',
      '^src/shared/',
    ]),
    only('registrar', '^src/registrar/', ['^src/registrar/', '^src/shared/(?!plan|export|ipc)']),
    only('twin', '^src/main/twin/', [
      '^src/main/(twin|store|lib)/',
      '^src/main/(engine|range)/(index|types)',
      '^src/main/operations/cluster',
      '^src/shared/',
    ]),
    only('lab', '^src/shared/lab/', ['^src/shared/(lab/|topology/types|errors)', ground]),
    only('run', '^src/shared/run/', [
      '^src/shared/(run|plan|live)/',
      '^src/shared/settled/pending',
      '^src/shared/topology/index',
      '^src/shared/errors',
      ground,
    ]),
    only(
      'live',
      ['^src/shared/live/(?!rules/|survey)', capability('live')],
      ['^src/shared/(live/|clean|shell/quote)', capability('live'), ground, ...npm('zod', 'fast-equals')],
    ),
    // They share some findings with the plan.
    only('rules', '^src/shared/live/(rules/|survey)', [
      '^src/shared/(live|plan|desired|consul|snapshots)/',
      ground,
      ...npm('zod', 'fast-equals'),
    ]),
    only('settled', '^src/shared/settled/', ['^src/shared/(settled|live|plan|topology)/', ground]),
    only('doctor', '^src/shared/doctor/', [
      '^src/shared/(doctor|live|plan|consul|shell)/',
      '^src/shared/(errors|clean|redact)',
      ground,
      ...npm('zod'),
    ]),
    only('snapshots', '^src/shared/snapshots/', [
      '^src/shared/snapshots/',
      '^src/shared/settled/pending',
      ground,
      ...npm('@msgpack/msgpack'),
    ]),
    only('ipc-contract', '^src/shared/ipc/', ['^src/shared/', ...npm('zod')]),
    only('preload', '^src/preload/', ['^src/preload/', '^src/shared/ipc/', ...npm('electron')]),
    only(
      'ipc',
      ['^src/main/ipc/', `${unit}ipc/`],
      [
        `${unit}(?!cli/)`,
        '^src/main/operations/cluster',
        '^src/main/(ipc|engine|range|twin|store|host/(index|types))',
        '^src/shared/',
        '^node_modules/',
      ],
    ),
    only('renderer', '^src/renderer/', [
      '^src/renderer/',
      '^src/shared/',
      '^node_modules/(?!ssh2|dockerode|electron)',
    ]),
    {
      name: 'renderer-roof',
      comment: 'only the app puts features together',
      severity: 'error',
      from: { path: '^src/renderer/(stores|ui|lib|i18n|commands)/' },
      to: { path: '^src/renderer/(features|app)/' },
    },
    {
      name: 'features-below-app',
      severity: 'error',
      from: { path: '^src/renderer/features/' },
      to: { path: '^src/renderer/app/' },
    },
    {
      name: 'features-apart',
      comment: 'what two features show lies in ui; the export and the lab show the picture of the topology',
      severity: 'error',
      from: { path: '^src/renderer/features/([^/]+)/' },
      to: {
        path: '^src/renderer/features/',
        pathNot: ['^src/renderer/features/$1/', '^src/renderer/features/topology/picture/index'],
      },
    },
    only('stores', '^src/renderer/stores/', [
      '^src/renderer/(stores|lib|i18n)/',
      '^src/shared/',
      '^node_modules/',
    ]),
    only(
      'cli',
      ['^src/main/cli/', `${unit}cli/`],
      [
        `${unit}(?!ipc/)`,
        '^src/main/(cli|store|twin)/',
        '^src/main/(engine/(state/topology-of|lineage/applied)|operations/cluster)',
        '^src/main/lib/(signals|distant-peers)',
        '^src/main/(engine|range|host)/(index|types)',
        '^src/shared/',
        '^node_modules/',
      ],
    ),
    only('app', '^src/main/app/', ['^src/main/', '^src/shared/', '^node_modules/']),
    {
      name: 'no-electron-outside-app',
      severity: 'error',
      from: { path: '^src/', pathNot: '^src/(main/app|main/ipc|preload)/' },
      to: { path: '^(node_modules/)?electron(/|$)' },
    },
    {
      name: 'use-cases-know-no-ssh',
      comment: 'GUI and command line reach hosts only through the host interfaces',
      severity: 'error',
      from: { path: ['^src/main/(cli|ipc|app)/', `${unit}(cli|ipc)/`] },
      to: { path: '^node_modules/(ssh2|dockerode)/' },
    },
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    enhancedResolveOptions: {
      extensions: ['.ts', '.tsx', '.js', '.json', '.d.ts'],
      exportsFields: ['exports'],
      conditionNames: ['import', 'types', 'default'],
    },
  },
};
