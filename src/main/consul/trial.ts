/** What an access check creates for a moment. Its service instance is critical so that it gets no traffic, which is not a failure. */
import { randomUUID } from 'node:crypto';

export const newTrialId = (): string => `raftyard-check-${randomUUID()}`;

export const isTrialId = (id: string): boolean => /^raftyard-check-[0-9a-f-]{36}$/.test(id);
