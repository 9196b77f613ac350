/** The verdict on the names of a service. */
import type { Message } from '../../text/index.js';
import type { Mute } from '../../values/mutes.js';

/**
 * `waiting`: it has no port, and its check has no output and has never changed. `crashed`: its container crashed, or did not start. `reaped`: a watcher saw
 * it fail and then leave the catalog. `redeploying`: it fails during its host's turn of a redeploy, while another instance answers.
 */
export type Standing =
  'passing' | 'warning' | 'failing' | 'crashed' | 'reaped' | 'maintenance' | 'waiting' | 'redeploying';

export interface JudgedInstance {
  readonly node: string;
  readonly id: string;
  readonly standing: Standing;
  readonly portless?: true;
  /** The name of its crashed container. */
  readonly container?: string;
  /** The worst state that it causes; absent if it is excused or muted. */
  readonly reported?: 'down' | 'degraded';
}

export interface NameVerdict {
  readonly datacenter: string;
  readonly service: string;
  /** `excused`: the instances that do not pass are in maintenance, waiting or being redeployed, or a tag has only new ones. */
  readonly state: 'down' | 'degraded' | 'excused';
  /** The tags that it is about; empty if it is about the service itself. */
  readonly tags: readonly string[];
  readonly muted?: true;
  /** The service is down, but the resolvers give its last good addresses. */
  readonly hasLastAnswer?: true;
  /** The number of instances, including crashed and reaped ones. */
  readonly instances: number;
  readonly inDns: number;
  /** The instances that do not pass. */
  readonly troubled: readonly JudgedInstance[];
  /** Present if maintenance leaves names without an answer, and no entry accepts that they are down. */
  readonly withheld?: {
    /** Empty if that is the service itself. */
    readonly tags: readonly string[];
    readonly instances: readonly Pick<JudgedInstance, 'node' | 'id'>[];
  };
  /** Present if the document expects more healthy instances than there are. */
  readonly shortfall?: {
    readonly wanted: number;
    readonly healthy: number;
    /** The nodes that are known to lack one. */
    readonly nodes: readonly string[];
    /** What is wrong with a container that would provide one. */
    readonly cause?: Message;
  };
  /** The exact entries that would accept the reported instances, without their datacenter. */
  readonly mutes: readonly Mute[];
}

/** An instance that counts for its names, although the catalog may not have it. */
export interface AbsentInstance {
  readonly datacenter: string;
  readonly service: string;
  readonly node: string;
  readonly id: string;
  readonly tags: readonly string[];
  readonly standing: 'crashed' | 'reaped';
  readonly container?: string;
}
