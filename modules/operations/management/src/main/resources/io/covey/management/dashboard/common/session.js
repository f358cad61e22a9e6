// Renews a single sign-on session, and signs out of any session. The tokens are in cookies that scripts cannot read.
const UNAUTHORIZED = 401;
const FORBIDDEN = 403;
const KEY_HEADER = 'x-covey-key';

/** The key of the session's cookie. The browser sends the cookie to all ports of this host, but keeps the key from them. */
const STORED_KEY = 'covey.key';

const [, keyOfLink] = /^#key=(.+)/.exec(location.hash) ?? [];
if (keyOfLink) {
  localStorage.setItem(STORED_KEY, keyOfLink);
  history.replaceState(null, '', location.pathname);
}

/** The first header passes the CSRF check behind a proxy that rewrites Host. */
export function sessionHeaders() {
  return {'x-covey-dashboard': '1', [KEY_HEADER]: localStorage.getItem(STORED_KEY) ?? ''};
}

/**
 * Returns the URL of a download or an event stream, which cannot have headers.
 *
 * @param {string} path
 */
export function sessionUrl(path) {
  const key = localStorage.getItem(STORED_KEY);
  return `api/v1/${path}${key ? `${path.includes('?') ? '&' : '?'}dashboardKey=${encodeURIComponent(key)}` : ''}`;
}

let isSignedIn = false;

/** @type {?Promise<Response>} */
let renewal = null;

/** @param {boolean} signedIn whether the caller has a session, as opposed to a password or a proxy's token */
export function setSignedIn(signedIn) {
  isSignedIn = signedIn;
}

/** Tabs take turns where the browser allows it, because a provider may accept each refresh token only once. */
function refresh() {
  const send = () => fetch('auth/refresh', {method: 'POST', headers: sessionHeaders()});
  return navigator.locks ? navigator.locks.request('covey.refresh', send) : send();
}

/** @typedef {Promise<Response>} Pending */

/**
 * Sends a request, and once more after renewing an expired session. If the session has ended, the browser signs in again.
 *
 * @param {() => Pending} send
 * @returns {Pending} the response, or that of the failed renewal
 */
export async function withSession(send) {
  const response = await send();
  const key = response.headers.get(KEY_HEADER);
  if (key !== null) {
    localStorage.setItem(STORED_KEY, key);
    if (response.status === UNAUTHORIZED) { // the node has deleted the cookie, and now serves the sign-in page
      location.reload();
      return response;
    }
  }
  if (response.status !== UNAUTHORIZED || !isSignedIn) {
    return response;
  }
  renewal ??= refresh().finally(() => {
    renewal = null;
  });
  const renewed = await renewal;
  if (renewed.status === UNAUTHORIZED || renewed.status === FORBIDDEN) {
    location.assign(`auth/login?${new URLSearchParams({page: location.hash})}`);
  }
  return renewed.ok ? send() : renewed.clone();
}

export async function signOut() {
  isSignedIn = false;
  const response = await fetch('auth/logout', {method: 'POST', headers: sessionHeaders()});
  location.assign((await response.json()).next);
}
