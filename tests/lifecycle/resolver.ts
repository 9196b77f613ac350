/** A web service whose instances have HTTP checks, and an application that resolves its name. */
import { BRIDGE_DNS } from './agent.js';
import { type Application, RESOLVED } from './application.js';
import type { Machine } from './machine.js';

const PORT = 8088;
const NAME = `${RESOLVED}.service.consul`;

const START = `systemctl is-active -q ${RESOLVED} || systemd-run -q --collect --unit ${RESOLVED} -p StandardError=null \\
  -p RuntimeDirectory=${RESOLVED} python3 -m http.server --bind 127.0.0.1 --directory /run/${RESOLVED} ${PORT}`;

/** Starts the web service, which does not survive a reboot, although its registration does. */
export const startWebService = (machine: Machine): Promise<string> => machine.run(START);

export class Resolver {
  /** How many answers had an address. */
  answered = 0;
  /** When and where an answer had none. */
  readonly empty: string[] = [];

  constructor(private readonly application: Application) {}

  /** Runs and registers an instance on this host. */
  async add(machine: Machine): Promise<void> {
    await startWebService(machine);
    await this.application.on(machine).put('agent/service/register', {
      Name: RESOLVED,
      Port: PORT,
      Check: { HTTP: `http://127.0.0.1:${PORT}/`, Interval: '2s', Timeout: '10s' },
    });
  }

  /** Deregisters this host's instance, if it has one. */
  async remove(machine: Machine): Promise<void> {
    const agent = this.application.on(machine);
    if (RESOLVED in (await agent.get<object>('agent/services')))
      await agent.put(`agent/service/deregister/${RESOLVED}`, null);
  }

  addresses(through: Machine): Promise<string[]> {
    return this.application.on(through).resolve(NAME, BRIDGE_DNS);
  }

  /** Records one answer. After a failure a resolver asks its next server, but it believes an empty answer. */
  async ask(through: Machine): Promise<void> {
    const addresses = await this.addresses(through).catch(() => null);
    if (addresses === null) return;
    if (addresses.length > 0) this.answered += 1;
    else this.empty.push(`${new Date().toISOString()} on ${through.name}`);
  }
}
