/**
 * Real programs as images for practice hosts, which reach no registry. Each is built once on this computer, from Debian, conda-forge or Maven
 * Central, and gets the name that the guide uses.
 */
import { execFile } from 'node:child_process';
import { createHash, randomUUID } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { cachePath } from '../../../src/main/range/paths.js';
import { CADDY, condaFile } from '../../support/conda.js';
import { temporaryFolder } from '../../support/temporary.js';

const SPRING = 'tests/compatibility/applications/spring';
const TRAEFIK = 'traefik=3.7.1';
/** Newer releases than that of conda-forge exist only as source, which takes minutes to compile. */
const OTHER_CADDY = process.env.RAFTYARD_TEST_CADDY;

async function run(program: string, ...args: string[]): Promise<void> {
  await promisify(execFile)(program, args, { maxBuffer: 64e6 }).catch((error: NodeJS.ErrnoException) => {
    throw error.code === 'ENOENT' ? new Error(`This story needs ${program} on this computer.`) : error;
  });
}

function put(root: string, path: string, content: string): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), content);
}

/** Unpacks Debian packages with all their dependencies. Their installation scripts are not run. */
async function debian(root: string, ...packages: string[]): Promise<void> {
  const archives = temporaryFolder('raftyard-debs-');
  mkdirSync(join(archives, 'partial'));
  const options = [
    'Dir::State::Status=/dev/null',
    `Dir::Cache::Archives=${archives}`,
    'Dir::Cache::pkgcache=',
    'Debug::NoLocking=1',
  ];
  await run(
    'apt-get',
    '-qq',
    ...options.flatMap((option) => ['-o', option]),
    'install',
    '--download-only',
    '--no-install-recommends',
    ...packages,
  );
  for (const name of readdirSync(archives).filter((file) => file.endsWith('.deb')))
    await run('dpkg-deb', '-x', join(archives, name), root);
  put(
    root,
    'etc/passwd',
    'root:x:0:0::/:/bin/sh\nnobody:x:65534:65534::/:/bin/false\npostgres:x:999:999::/var/lib/postgresql:/bin/sh\n',
  );
  put(root, 'etc/group', 'root:x:0:\nnogroup:x:65534:\npostgres:x:999:\n');
  await run('install', '-d', '-m', '1777', join(root, 'tmp'));
}

/** Returns the path of a program from conda-forge. @param spec `NAME=VERSION` */
export async function conda(spec: string): Promise<string> {
  return await condaFile(spec, join('bin', spec.split('=')[0] ?? ''));
}

interface Image {
  /** Dockerfile instructions. */
  readonly changes: readonly string[];
  /** Files that it is built from. */
  readonly sources?: readonly string[];
  readonly build: (root: string) => Promise<void>;
}

const IMAGES = {
  nginx: {
    // The official image stops gracefully on SIGQUIT too.
    changes: ['ENTRYPOINT ["/usr/sbin/nginx", "-e", "stderr"]', 'STOPSIGNAL SIGQUIT'],
    build: async (root) => {
      await debian(root, 'nginx');
      mkdirSync(join(root, 'var/lib/nginx'), { recursive: true });
      const server = 'server { listen 80; return 200 "$hostname"; }';
      put(
        root,
        'etc/nginx/nginx.conf',
        `daemon off; pid /tmp/pid; events {} http { access_log off; ${server} }\n`,
      );
    },
  },
  'redis:7': {
    changes: [],
    // The server is another name of a program in redis-tools, which has far fewer dependencies.
    build: async (root) => {
      await debian(root, 'redis-tools', 'busybox');
      await run('ln', '-s', 'redis-check-rdb', join(root, 'usr/bin/redis-server'));
    },
  },
  'caddy:2': {
    // The directories are those of the official image.
    changes: [
      'ENV XDG_CONFIG_HOME=/config XDG_DATA_HOME=/data',
      'CMD ["caddy", "run", "--config", "/etc/caddy/Caddyfile", "--adapter", "caddyfile"]',
    ],
    sources: OTHER_CADDY === undefined ? [] : [OTHER_CADDY],
    build: async (root) => {
      await debian(root, 'libc6');
      cpSync(OTHER_CADDY ?? (await conda(CADDY)), join(root, 'usr/bin/caddy'));
    },
  },
  'traefik:v3': {
    changes: [
      'ENTRYPOINT ["/traefik", "--global.checkNewVersion=false", "--global.sendAnonymousUsage=false"]',
    ],
    build: async (root) => {
      await debian(root, 'libc6');
      cpSync(await conda(TRAEFIK), join(root, 'traefik'));
    },
  },
  'prom/prometheus': {
    changes: ['ENTRYPOINT ["/usr/bin/prometheus", "--config.file=/etc/prometheus/prometheus.yml"]'],
    // Debian 12 builds Prometheus without Consul discovery.
    build: async (root) => {
      await debian(root, 'libc6');
      cpSync(await conda('prometheus=2.34.0'), join(root, 'usr/bin/prometheus'));
    },
  },
  'prom/node-exporter': {
    changes: [
      'ENTRYPOINT ["/usr/bin/prometheus-node-exporter", "--collector.disable-defaults", "--collector.loadavg"]',
    ],
    build: (root) => debian(root, 'prometheus-node-exporter'),
  },
  'example/shop': {
    changes: [
      'ENTRYPOINT ["/usr/lib/jvm/default-java/bin/java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xms256m", "-Xmx256m", "-jar", "/shop.jar"]',
    ],
    sources: [`${SPRING}/pom.xml`, `${SPRING}/src/main/java/shop/Shop.java`],
    build: async (root) => {
      const project = temporaryFolder('raftyard-spring-');
      cpSync(SPRING, project, { recursive: true });
      await Promise.all([
        debian(root, 'default-jre-headless'),
        run('mvn', '-q', '-B', '-f', project, 'package'),
      ]);
      cpSync(join(project, 'target/shop.jar'), join(root, 'shop.jar'));
    },
  },
  'example/patroni': {
    changes: ['USER postgres', 'ENV PATH=/usr/lib/postgresql/current/bin:/usr/bin:/bin'],
    build: async (root) => {
      await debian(root, 'dash', 'python3-consul', 'patroni', 'postgresql');
      const [version = ''] = readdirSync(join(root, 'usr/lib/postgresql'));
      await run('ln', '-s', version, join(root, 'usr/lib/postgresql/current'));
      await run(
        'install',
        '-d',
        '-m',
        '1777',
        join(root, 'var/lib/postgresql'),
        join(root, 'var/run/postgresql'),
      );
    },
  },
  'hashicorp/vault': {
    // Libraries in Vault would otherwise look for a cloud's metadata service.
    changes: ['ENV HOME=/tmp SNOWFLAKE_DISABLE_PLATFORM_DETECTION=true AWS_EC2_METADATA_DISABLED=true'],
    build: async (root) => {
      await debian(root, 'libc6', 'dash');
      cpSync(await conda('vault=2.0.1'), join(root, 'usr/bin/vault'));
    },
  },
  'hashicorp/nomad:1.11': {
    changes: ['ENV HOME=/tmp'],
    build: async (root) => {
      await debian(root, 'libc6', 'dash', 'sed');
      cpSync(await conda('nomad=1.11.3'), join(root, 'usr/bin/nomad'));
    },
  },
} satisfies Record<string, Image>;

export type ImageName = keyof typeof IMAGES;

/** Large, and not needed to run. */
const LEFT_OUT = [
  './usr/share/doc',
  './usr/share/locale',
  './usr/share/man',
  'libLLVM*',
  'libz3*',
  'llvmjit*',
];

/** Returns an image's file system as an archive for `docker import`, and the instructions that go with it. */
export async function imageArchive(
  name: ImageName,
): Promise<{ readonly archive: string; readonly changes: readonly string[] }> {
  const { build, changes, sources = [] }: Image = IMAGES[name];
  const recipe = [build, debian, TRAEFIK, ...sources.map((file) => readFileSync(file, 'utf8'))].join('\n');
  const digest = createHash('sha256').update(recipe).digest('hex').slice(0, 12);
  const archive = join(cachePath(), 'programs', `${name.replace(/\W/g, '-')}-${digest}.tar`);
  if (!existsSync(archive)) {
    const root = temporaryFolder('raftyard-image-');
    await build(root);
    await run('chmod', '755', root);
    mkdirSync(dirname(archive), { recursive: true });
    const excluded = LEFT_OUT.map((pattern) => `--exclude=${pattern}`);
    // Two hosts, or two test files, may need the same image at once.
    const unfinished = `${archive}.${randomUUID()}.part`;
    await run('tar', '-C', root, '--owner=0', '--group=0', ...excluded, '-cf', unfinished, '.');
    renameSync(unfinished, archive);
  }
  return { archive, changes };
}
