// Renews a single sign-on session, and signs out of any session. The tokens are in cookies that scripts cannot read.
const UNAUTHORIZED = 401;
const FORBIDDEN = 403;
const REQUEST = {method: 'POST', headers: {'x-covey-dashboard': '1'}};

let isSignedIn = false;

/** @type {?Promise<Response>} */
let renewal = null;

/** @param {boolean} signedIn whether the caller has a session, as opposed to a password or a proxy's token */
export function setSignedIn(signedIn) {
  isSignedIn = signedIn;
}

/** Tabs take turns where the browser allows it, because a provider may accept each refresh token only once. */
function refresh() {
  const send = () => fetch('auth/refresh', REQUEST);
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
  const response = await fetch('auth/logout', REQUEST);
  location.assign((await response.json()).next);
}
