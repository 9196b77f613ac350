/** The settings that `doctor` compares, from the recorded answers of every version. */
import { expect, it } from 'vitest';
import { consulApi } from '../../../src/main/consul/client.js';
import { settingsOf } from '../../../src/main/probes/agent/settings.js';
import { connectionTo, FORMS, VERSIONS } from '../consul-client/stand-in.js';

it.for(VERSIONS.flatMap((version) => FORMS.map((form) => [version, form] as const)))(
  'reads the settings of Consul %s, %s',
  async ([version, form]) => {
    const reported = await consulApi(connectionTo(version, form)).reportedConfig();
    const [server, secured] = [!form.includes('client'), form.includes('secured')];
    expect(Object.keys(reported).filter((key) => reported[key] === null)).toEqual([]);
    expect(settingsOf(undefined, reported)).toMatchObject({
      datacenter: 'dc1',
      server,
      encrypted: secured,
      requiresEncryption: secured,
      tls: { verifyIncoming: secured && server, verifyOutgoing: secured, verifyServerHostname: secured },
      acl: { enabled: secured, deny: secured },
      domain: 'consul',
      remoteScriptChecks: false,
    });
  },
);
