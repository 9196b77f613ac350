/** The document's `installDocker` section: where hosts without Docker get it. It has no effect until an installation is requested. */
import { msg } from '../text/message.js';
import { type Rule, SECRET_VALUE } from './fields.js';
import { writtenAt } from './lenient.js';
import { choice, group, string } from './setting-kinds.js';
import { show } from './text.js';

export const DOCKER_DOWNLOADS = 'https://download.docker.com';

/** The address is written into files of apt and dnf, so it has no character that has a meaning there. */
const MIRROR = /^https?:\/\/([a-z0-9][a-z0-9.-]*|\[[0-9a-f:]+\])(:\d{1,5})?(\/[\w.~-]+)*\/?$/i;

const packageMirror: Rule = (value) => {
  // The value is not shown: it may contain a password.
  if (value.includes('@'))
    return { code: SECRET_VALUE, message: msg`a mirror address must not include a user or password` };
  if (MIRROR.test(value) && !/\/linux(\/[a-z]+)?\/?$/.test(value)) return undefined;
  return {
    code: 'bad-mirror',
    message: msg`"${show(value)}" is not a mirror address such as https://mirror.example/docker-ce, without /linux`,
  };
};

export const installDockerSetting = group({
  onChange: 'none',
  section: 'image',
  description: 'Where `apply --install-docker` gets Docker for hosts that have none.',
  settings: {
    from: choice({
      onChange: 'none',
      default: 'distribution',
      label: msg`Docker for hosts without it`,
      choices: {
        distribution: {
          label: msg`Distribution’s package`,
          help: msg`Installed only when you ask for it, from the host’s own package sources.`,
        },
        docker: {
          label: msg`Docker’s repository`,
          help: msg`Installed only when you ask for it. Adds the repository and Docker’s signing key to the host.`,
        },
      },
      description:
        "Whether to install Docker from the Linux distribution's package or from Docker's own repository. If you leave this key out and the distribution has no package, Raftyard uses Docker's repository.",
    }),
    mirror: string({
      onChange: 'none',
      rule: packageMirror,
      maxLength: 255,
      mono: true,
      visible: (document) =>
        writtenAt(document, ['installDocker', 'from']) === 'docker' ||
        writtenAt(document, ['installDocker', 'mirror']) !== undefined,
      placeholder: DOCKER_DOWNLOADS,
      label: msg`Mirror of Docker’s repository`,
      help: msg`Mirror to use instead of download.docker.com. Only packages that Docker signed are accepted.`,
    }),
  },
});
