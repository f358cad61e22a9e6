// Requests to the management interface.
import {useCallback, useEffect, useRef, useState} from '../lib/hooks.js';
import {t} from '../i18n/text.js';
import {sessionHeaders, withSession} from './session.js';

const PATIENCE_MILLIS = 15_000;
const NOT_FOUND = 404;

/** What a node answers to a path that its release does not have. Something that is not there gets other words. */
const NO_SUCH_PATH = 'no such path';

export class Refused extends Error {
  /** @param lacking whether the node cannot tell, since its release has no answer to this */
  constructor(status, message, lacking = false) {
    super(message);
    this.status = status;
    this.lacking = lacking;
  }
}

/** A path with parameters; those without a value are left out. */
export function withQuery(path, parameters) {
  const given = Object.entries(parameters).filter(([, value]) => value !== undefined && value !== null && value !== '' && value !== false);
  return given.length === 0 ? path : `${path}?${new URLSearchParams(given)}`;
}

/**
 * Moves the name . or .. into the query, because the browser would remove such a segment from the path.
 *
 * @param {string} path
 */
function withoutDotSegment(path) {
  const [, before, name, after, query] = /^([^?]*\/)(\.\.?)(\/[^?]*)?(?:\?(.*))?$/.exec(path) ?? [];
  return name ? `${before}-${after ?? ''}?pathParameter=${name}${query ? `&${query}` : ''}` : path;
}

export async function ask(path, {method = 'GET', body, signal, version, createsOnly, timeoutMillis = PATIENCE_MILLIS} = {}) {
  const limit = new AbortController();
  const timeout = setTimeout(() => limit.abort(), timeoutMillis);
  let response;
  try {
    response = await withSession(() => fetch(`api/v1/${withoutDotSegment(path)}`, {
      method,
      headers: {...sessionHeaders(), ...(body && {'content-type': 'application/json'}), ...(version && {'if-match': `"${version}"`}),
        ...(createsOnly && {'if-none-match': '*'})},
      body: body && JSON.stringify(body),
      signal: signal ? AbortSignal.any([signal, limit.signal]) : limit.signal,
    }));
  } catch (failure) {
    if (signal?.aborted) {
      throw failure;
    }
    throw new Refused(0, t('api.nodeNotResponding'));
  }
  if (method !== 'GET') {
    clearTimeout(timeout); // a long action sends its headers early, and its result when it is done
  }
  const text = await response.text().catch((failure) => {
    throw signal?.aborted ? failure : new Refused(0, t('api.nodeNotResponding'));
  });
  let answer;
  try {
    answer = JSON.parse(text);
  } catch {
    throw new Refused(response.status, t('api.nodeReturnedUnexpected', {status: String(response.status)}));
  }
  if (response.status === NOT_FOUND && answer.error === NO_SUCH_PATH) {
    throw new Refused(NOT_FOUND, t('api.nodeCoveyRelease'), true);
  }
  if (!response.ok) {
    throw new Refused(response.status, answer.error ?? String(response.status));
  }
  const tag = method === 'GET' && response.headers.get('etag');
  return tag ? {version: tag.replace(/^W\/|"/g, ''), ...answer} : answer;
}

/**
 * What a path answers, asked again every few seconds while the page is seen.
 * `seconds` 0 asks once; a function computes it from the last response. Without a path nothing is asked.
 * Periodic responses are discarded while a dialog is open, because they could remove the row that owns the dialog.
 */
export function useAnswer(path, seconds = 0, method = 'GET') {
  const [state, setState] = useState({answer: null, failure: null, path: null, at: 0});
  const again = useRef(() => {});
  useEffect(() => {
    if (!path) {
      return undefined;
    }
    const end = new AbortController();
    let timer;
    let asking = false;
    let reloadPending = false;
    async function turn(periodic = false) {
      clearTimeout(timer);
      if (asking) {
        // The response in flight may predate the change that caused this reload.
        reloadPending ||= !periodic;
        return;
      }
      asking = true;
      reloadPending = false;
      const update = (next) => {
        if (!periodic || !document.querySelector('dialog[open]')) {
          setState(next);
        }
      };
      let answer;
      try {
        answer = await ask(path, {method, signal: end.signal});
        update({answer, failure: null, path, at: Date.now()});
      } catch (failure) {
        if (end.signal.aborted) {
          return;
        }
        // What was there stays, with the failure beside it.
        update((before) => ({answer: before.path === path ? before.answer : null, failure, path, at: before.at}));
      } finally {
        asking = false;
      }
      if (reloadPending) {
        turn();
      } else if (seconds && !document.hidden && !end.signal.aborted) {
        timer = setTimeout(() => turn(true), (typeof seconds === 'function' ? seconds(answer) : seconds) * 1000);
      }
    }
    function seen() {
      if (!document.hidden && seconds) {
        turn(true);
      } else {
        clearTimeout(timer);
      }
    }
    again.current = turn;
    document.addEventListener('visibilitychange', seen);
    turn();
    return () => {
      end.abort();
      clearTimeout(timer);
      document.removeEventListener('visibilitychange', seen);
    };
  }, [path, seconds]);
  const reload = useCallback(() => again.current(), []);
  const current = state.path === path;
  return {answer: current ? state.answer : null, failure: current ? state.failure : null, at: state.at, reload};
}
