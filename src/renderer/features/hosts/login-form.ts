/** The SSH settings that several hosts share, and the field that corrects a failed connection. Pure. */
import type { ErrorCode } from '../../../shared/errors.js';
import type { HostFields } from '../../../shared/topology/index.js';
import { isPort, isUserName } from '../../../shared/values/index.js';

export type Login = Omit<HostFields, 'name' | 'address' | 'advertise' | 'advertiseWan'>;

export interface LoginForm {
  readonly user: string;
  readonly port: string;
  readonly identity: string;
  readonly askPassword: boolean;
}

export const EMPTY_LOGIN: LoginForm = { user: '', port: '', identity: '', askPassword: false };

/** Returns the settings that are filled in and valid, and which fields are invalid. */
export function readLogin(form: LoginForm): {
  readonly login: Login;
  readonly wrong: { readonly user: boolean; readonly port: boolean };
} {
  const [user, port, identity] = [form.user.trim(), form.port.trim(), form.identity.trim()];
  const wrong = { user: user !== '' && !isUserName(user), port: port !== '' && !isPort(port) };
  return {
    wrong,
    login: {
      ...(user === '' || wrong.user ? {} : { user }),
      ...(port === '' || wrong.port ? {} : { port: Number(port) }),
      ...(identity === '' ? {} : { identity }),
      ...(form.askPassword ? { password: 'prompt' } : {}),
    },
  };
}

/** Returns the top-level `ssh` mapping of a document as written, if it is one. A connection test reports invalid values. */
export function sharedLoginOf({ ssh }: Readonly<Record<string, unknown>>): Login {
  return typeof ssh === 'object' && ssh !== null && !Array.isArray(ssh) ? ssh : {};
}

export type LoginField = 'address' | 'user' | 'port' | 'identity';

const LIKELY_CAUSES: Partial<Record<ErrorCode, readonly LoginField[]>> = {
  'host-unreachable': ['address', 'port'],
  'connection-lost': ['address', 'port'],
  timeout: ['address', 'port'],
  'auth-failed': ['user', 'identity'],
  'sudo-denied': ['user'],
};

/** Returns the fields that may correct a failed connection. A changed host key has none: it must be verified on the host. */
export const fieldsToCheck = (code: ErrorCode): readonly LoginField[] => LIKELY_CAUSES[code] ?? [];
