import { get, post } from './api.js';

/**
 * The server ('manager' or 'gateway'), whether it offers single sign-on, the address of the documentation site if there
 * is one, and the user, who is null before a login.
 */
export const session = { server: '', sso: false, documentation: '', user: null };

function setUser(user) {
  session.user = user;
  dispatchEvent(new Event('userchange'));
}

/** Asks the server what it is, and whether the browser's cookie belongs to a user. */
export async function resume() {
  const [site, user] = await Promise.all([get('console.json'), post('api/auth/check')]);
  Object.assign(session, site);
  setUser(user.username ? user : null);
}

export async function logIn(username, password) {
  await post('api/auth', { username, password });
  await resume();
  if (!session.user) {
    throw new Error('The browser did not keep the cookie of the login.');
  }
}

export async function logOut() {
  await post('api/auth/logout');
  setUser(null);
}

/** Shows the login page if an error says that the login has expired. Returns whether that is so. */
export function endIfExpired(error) {
  if (error.status === 401) {
    setUser(null);
  }
  return error.status === 401;
}

/** Returns whether the user may 'read', 'create', 'update' or 'delete' in a scope. The server checks again. */
export const may = (scope, permission = 'read') => session.user?.permissions[scope]?.includes(permission) ?? false;
