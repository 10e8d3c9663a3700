import { post } from '../api.js';

/** Runs a command of `ceph` with the user's role, and returns its output. */
export const command = (prefix, args) => post('api/command', { prefix, ...args });
