// Each step of messages and connections as it happens.
import {html} from '../common/page.js';
import {useEffect, useRef, useState} from '../lib/hooks.js';
import {withQuery} from '../common/api.js';
import {sessionUrl} from '../common/session.js';
import {language, t, localized} from '../i18n/text.js';
import {Badge, Notice, Said, Table} from '../common/parts.js';

const SECONDS = 300;
const SHOWN_MAX = 200;
const REFRESH_MILLIS = 500;

/** Events of a server-sent stream, newest first; the page is drawn at most twice a second, however many come. */
export function useStream(path) {
  const [events, setEvents] = useState([]);
  const [state, setState] = useState({open: false, lost: 0, failed: false, ended: false});
  const waiting = useRef([]);
  useEffect(() => {
    if (!path) { // stopped: the events stay until the next start
      setState((before) => ({...before, open: false}));
      return undefined;
    }
    setEvents([]);
    setState({open: false, lost: 0, failed: false, ended: false});
    const source = new EventSource(sessionUrl(path));
    function show() {
      if (waiting.current.length > 0) {
        const came = waiting.current.reverse();
        waiting.current = [];
        setEvents((before) => [...came, ...before].slice(0, SHOWN_MAX));
      }
    }
    const timer = setInterval(show, REFRESH_MILLIS);
    let number = 0;
    source.onopen = () => setState((before) => ({...before, open: true}));
    source.onmessage = (message) => {
      waiting.current.push({...JSON.parse(message.data), key: number++, receivedAt: Date.now()});
      waiting.current.splice(0, waiting.current.length - SHOWN_MAX);
    };
    source.addEventListener('lost', (message) => setState((before) => ({...before, lost: before.lost + (Number.parseInt(message.data.replace(/\D+/g, ''), 10) || 0)})));
    // Without this, the browser would ask again for ever.
    source.onerror = () => {
      source.close();
      setState((before) => ({...before, open: false, failed: !before.open, ended: before.open}));
    };
    return () => {
      source.close();
      clearInterval(timer);
      show();
    };
  }, [path]);
  return {events, ...state};
}

export const time = new Intl.DateTimeFormat(language, {hour: '2-digit', minute: '2-digit', second: '2-digit', fractionalSecondDigits: 3});

/**
 * @param {{step: string, text: string, reason?: string, sink?: string}} event a step of a trace
 * @returns {unknown} its description, which is translated if it concerns a sink or has a reason
 */
function describe({step, text, reason, sink}) {
  if (sink === undefined) {
    // The server's text can be more exact.
    return language === 'en' || !reason ? text : html`<span title=${text}>${localized('step', `${step}_${reason}`, text)}</span>`;
  }
  return localized('step', step === 'matched' && reason ? `sink_${reason}` : `sink_${step}`, text, {sink, reason});
}

export function Trace({client, topic, tenant, running}) {
  const stream = useStream(running && withQuery('trace', {client, topic, tenant, seconds: SECONDS}));
  if (!running && stream.events.length === 0) {
    return html`<p class="faint">${t('client.showsEachStep')}</p>`;
  }
  return html`
    ${stream.failed && html`<${Notice} kind="bad" title=${t('trace.traceCouldNot')} live />`}
    ${running && stream.ended && html`<${Notice} kind="warning" title=${t('trace.ended')} live />`}
    ${running && !stream.failed && !stream.ended && html`<p class="faint" role="status">${stream.open ? t('trace.tracingUpFive') : t('trace.traceNotConnected')}
      ${' '}<a href=${sessionUrl(withQuery('trace', {client, topic, tenant, seconds: 60, format: 'lines'}))} download="trace.jsonl">${t('trace.downloadOneMinute')}</a></p>`}
    ${stream.lost > 0 && html`<${Notice} kind="warning" title=${t('trace.stepsSkippedBecause', {n: stream.lost})} />`}
    <${Table} label=${t('trace.steps')} rows=${stream.events} keyOf=${(event) => event.key} empty=${t('trace.noEventsYet')} columns=${[
      [t('trace.time'), (event) => time.format(new Date(event.at))],
      [t('trace.step'), (event) => html`<${Badge} kind=${['dropped', 'refused', 'failed'].includes(event.step) ? 'bad' : 'info'}>${localized('step', event.step, event.step)}<//>`],
      [t('common.clientId'), (event) => html`<${Said} text=${event.clientId} max=${40} />`],
      [t('common.topic'), (event) => event.topic === undefined ? '–' : html`<${Said} text=${event.topic} max=${80} />`],
      [t('trace.description'), describe],
      [t('common.node'), (event) => event.node],
    ]} />`;
}
