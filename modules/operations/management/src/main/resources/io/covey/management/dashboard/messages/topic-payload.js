// A message's payload as text, as the difference from the previous one, or in hexadecimal.
import {html, useState} from '../common/page.js';
import {bytes, t} from '../i18n/text.js';
import {Said} from '../common/parts.js';
import {CopyButton} from '../common/controls.js';
import {diff, formatted, hex, readable} from './payload-format.js';

/** @typedef {{payload: string, encoding: string, bytes: number, truncated?: boolean, sparkplug?: any, decoded?: any}} Message */

/** @type {Record<string, string>} */
const MARKS = {'+': 'added', '-': 'removed', ' ': ''};

/** @param {{value: Message, previous?: Message}} properties */
function AsText({value, previous}) {
  const [compare, setCompare] = useState(true);
  const lines = formatted(value.payload);
  const marked = previous && compare ? diff(formatted(previous.payload), lines) : lines.map((line) => [' ', line]);
  return html`<pre class="diff" tabindex="0">${marked.map(([mark, line]) => html`
      <div class=${MARKS[mark]} data-mark=${mark}>${line === '' && value.bytes > 0 ? ' ' : html`<${Said} text=${line} whole />`}</div>`)}</pre>
    ${value.encoding === 'base64' && html`<p class="faint">${t('payload.notTextShown', {size: bytes(value.bytes)})}</p>`}
    ${previous && html`<label class="check"><input type="checkbox" checked=${compare} onChange=${() => setCompare(!compare)} />${t('topics.compare')}</label>`}`;
}

/** @param {{value: Message, previous?: Message}} properties */
export function TopicPayload({value, previous}) {
  const [wantsHex, setWantsHex] = useState(/** @type {boolean | null} */ (null));
  const text = readable(value);
  const binary = (wantsHex ?? text.encoding === 'base64') ? hex(value) : null;
  return html`<div class="actions">
      <button class="small" aria-pressed=${binary !== null} onClick=${() => setWantsHex(!binary)}>${t('topics.hex')}</button>
      <${CopyButton} label=${value.truncated ? t('topics.copyStart') : t('topics.copyPayload')} text=${binary?.digits ?? text.payload} /></div>
    ${binary ? html`<pre class="hex" tabindex="0">${binary.dump}</pre>` : html`<${AsText} value=${text} previous=${previous && readable(previous)} />`}
    ${value.decoded && html`<p class="faint">${value.decoded.error ? t('payload.notDecoded', value.decoded) : t('payload.decoded', value.decoded)}</p>`}
    ${value.truncated && html`<p class="faint">${t('topics.truncated')}</p>`}`;
}
