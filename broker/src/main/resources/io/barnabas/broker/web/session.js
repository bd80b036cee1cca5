/** The visitor's session. It is not in a cookie, because browsers send cookies to all ports of a host. */
const KEY = 'barnabas.session';

/** @returns {{token: string, user: string} | null} */
export function session() {
  return JSON.parse(sessionStorage.getItem(KEY) ?? 'null');
}

/**
 * Sends a request in the name of the visitor.
 *
 * @param {string} url
 * @param {RequestInit} [options]
 */
export function send(url, options = {}) {
  const known = session();
  return fetch(url, {...options, headers: {'X-Barnabas-Session': known?.token ?? 'none'}});
}

/**
 * Throws an Error with a sentence for the user if the broker refuses.
 *
 * @param {string} user empty if the password is an OAuth token
 * @param {string} password
 */
export async function logIn(user, password) {
  const bytes = new TextEncoder().encode(`${user}:${password}`);
  const authorization = user ? `Basic ${btoa(String.fromCharCode(...bytes))}` : `Bearer ${password.trim()}`;
  const answer = await fetch('/api/login', {method: 'POST', headers: {Authorization: authorization, 'X-Barnabas-Session': 'none'}});
  const body = await answer.json();
  if (!answer.ok) {
    throw new Error(body.error);
  }
  sessionStorage.setItem(KEY, JSON.stringify({token: body.session, user}));
}

/** Loads the page again, so that nothing of what this user has seen is left. */
export async function logOut() {
  try {
    await send('/api/logout', {method: 'POST'});
  } finally {
    forget();
  }
}

export function forget() {
  sessionStorage.removeItem(KEY);
  location.reload();
}
