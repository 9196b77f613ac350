/** Autopilot's configuration over the HTTP API: https://developer.hashicorp.com/consul/api-docs/operator/autopilot */
import { z } from 'zod';
import { english } from '../../shared/text/index.js';
import { has } from '../../shared/versions/index.js';
import type { Asking } from './acl.js';
import { expectedIn, selfBase } from './fields.js';
import { unexpectedForm } from './refusals.js';
import { integers, parseJson } from './schemas.js';

const PATH = '/v1/operator/autopilot/configuration';

export interface AutopilotConfiguration {
  /** Autopilot does not remove dead servers below this number of servers; 0 means no minimum. */
  readonly minQuorum: number;
  /** Decimal digits. */
  readonly modifyIndex: string;
  /** Original response body; fields that do not change are sent back exactly as received. */
  readonly body: string;
}

export interface AutopilotApi {
  /**
   * Reads the configuration from the leader; null if the agent's version has no MinQuorum.
   * @throws RaftyardError consul-api if it is missing in a version that has it
   */
  autopilotConfiguration(): Promise<AutopilotConfiguration | null>;
  /**
   * Sets MinQuorum and keeps all other fields as read, because omitted fields are reset to their defaults. Needs operator:write.
   * @returns false if the configuration has changed since it was read
   */
  setMinQuorum(read: AutopilotConfiguration, minQuorum: number): Promise<boolean>;
}

const answer = z.object({ MinQuorum: z.number().int().nonnegative().optional(), ModifyIndex: integers });

/** Matches the key with its value; inside a JSON string the quotes would be escaped. */
const MIN_QUORUM = /("MinQuorum"\s*:\s*)\d+/;

/** Replaces MinQuorum in the configuration and keeps every other byte. */
export const withMinQuorum = (body: string, minQuorum: number): string =>
  body.replace(MIN_QUORUM, (_, key: string) => `${key}${minQuorum}`);

/** Returns the client's methods for the autopilot configuration. */
export function autopilotMethods({ send, get, put, read, refuse }: Asking, host: string): AutopilotApi {
  return {
    async autopilotConfiguration() {
      const response = await send('GET', PATH);
      const absent = response.status === 404;
      if (!absent && response.status !== 200) return refuse(PATH, response);
      const found = absent ? undefined : read(answer, PATH, response);
      if (found?.MinQuorum !== undefined)
        return { minQuorum: found.MinQuorum, modifyIndex: found.ModifyIndex, body: response.body };
      const version = (await get(selfBase, '/v1/agent/self')).Config.Version;
      if (!has(version, 'key', 'autopilot.min_quorum')) return null;
      if (absent) return refuse(PATH, response);
      const text = expectedIn(version);
      throw unexpectedForm(host, PATH, { path: ['MinQuorum'], message: english(text), params: { text } });
    },
    async setMinQuorum({ body, modifyIndex }, minQuorum) {
      const wanted = withMinQuorum(body, minQuorum);
      // Only send Consul's own response with this one number changed; otherwise send nothing.
      if (answer.parse(parseJson(wanted)).MinQuorum !== minQuorum) throw unexpectedForm(host, PATH);
      return (await put(`${PATH}?cas=${modifyIndex}`, wanted)).body.trim() === 'true';
    },
  };
}
