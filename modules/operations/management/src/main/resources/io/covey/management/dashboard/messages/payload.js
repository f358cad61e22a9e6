// A payload as text; other bytes as base64.
import {html} from '../common/page.js';
import {bytes, t} from '../i18n/text.js';
import {Badge, Said} from '../common/parts.js';
import {readable} from './payload-format.js';

/** Returns whether the node has removed the payload for the monitor or support role. */
export function isHidden(message) {
  return message.payload === '' && message.bytes > 0;
}

export function Payload({message, whole = false}) {
  if (isHidden(message)) {
    return html`<span class="faint">${t('payload.hidden', {size: bytes(message.bytes)})}</span>`;
  }
  if (message.bytes === 0) {
    return html`<span class="faint">${t('common.empty')}</span>`;
  }
  if (message.sparkplug || message.decoded?.text) {
    return html`<code class="payload"><${Said} text=${readable(message).payload} whole=${whole} /></code> <${Badge}>${message.decoded?.schema ?? 'Sparkplug B'}<//>`;
  }
  return html`<code class="payload"><${Said} text=${message.payload} whole=${whole} /></code>
    ${whole && message.truncated && html` <span class="faint">${t('payload.truncated', {size: bytes(message.bytes)})}</span>`}
    ${message.decoded?.error && html` <span class="faint">${t('payload.notDecoded', message.decoded)}</span>`}
    ${message.encoding === 'base64' && html` <span class="faint">${t('payload.notTextShown', {size: bytes(message.bytes)})}</span>`}`;
}
