// Why a client cannot connect, gets nothing or gets it late: the node looks, and says it in one sentence.
import {html} from '../common/page.js';
import {useState} from '../lib/hooks.js';
import {ask, withQuery} from '../common/api.js';
import {clock, t, localized} from '../i18n/text.js';
import {Failure, Field, Missing, Notice, Said, address, useWork} from '../common/parts.js';

const KINDS = {ok: 'good', problem: 'bad', unknown: 'warning', info: 'info'};
const MARKS = {ok: '✓', problem: '✗', unknown: '?', info: '·'};

/** Values that are the server's own words. */
const SENTENCES = ['remedy', 'rule', 'nodes'];
const MESSAGE_VALUE = 'message.';

/** One sentence. It may quote client ids and topics. */
function Step({step}) {
  const values = {...step.values};
  const ofCause = Object.entries(values).filter(([name]) => name.startsWith(MESSAGE_VALUE));
  values.why = localized('cause', values.messageId, values.why, Object.fromEntries(ofCause.map(([name, value]) => [name.slice(MESSAGE_VALUE.length), value])));
  values.remedy = localized('remedy', values.messageId, values.remedy)?.replaceAll('`', '');
  for (const name of SENTENCES) {
    values[name] = localized('value', values[`${name}Id`], values[name]);
  }
  values.dropCause = localized('dropCause', values.dropReason, values.dropCause);
  values.dropRemedy = localized('dropRemedy', values.dropReason, values.dropRemedy);
  values.wait = localized('publishWait', values.waitId, values.wait, {quota: values.waitQuota});
  values.waitRemedy = localized('waitRemedy', values.waitId, values.waitRemedy);
  if (values.at) {
    values.at = clock(values.at);
  }
  return html`<${Said} whole text=${localized('explain', step.code, step.text, values)} />`;
}

export function Explain({client, mayChange}) {
  const [topic, setTopic] = useState('');
  const [payload, setPayload] = useState('');
  const work = useWork(() => (payload ? ask('explain', {method: 'POST', body: {client, topic, payload}}) : ask(withQuery('explain', {client, topic}))));
  const found = work.result;
  return html`<section class="card explain">
    <form class="row" onInput=${work.clear} onSubmit=${(event) => {
      event.preventDefault();
      work.run();
    }}>
      <${Field} label=${t('diagnosis.expectedTopicOptional')}><input required=${payload !== ''} value=${topic} placeholder="home/kitchen" onInput=${(event) => setTopic(event.target.value)} /><//>
      ${mayChange && html`<${Field} label=${t('diagnosis.payloadOptional')}><input value=${payload} onInput=${(event) => setPayload(event.target.value)} /><//>`}
      <button class="main" disabled=${work.busy}>${t('diagnosis.diagnose')}</button>
    </form>
    ${work.failure && html`<${Failure} failure=${work.failure} />`}
    ${found && html`<${Notice} live kind=${KINDS[found.verdict.result] ?? 'info'} title=${html`<${Step} step=${found.verdict} />`}>${found.advice.text && html`<${Step} step=${found.advice} />`}
      ${found.verdict.values.invalidTopic && html` <a href=${address('validations', {id: found.verdict.values.validation, clientId: found.verdict.values.publisher})}>${t('validations.show')}</a>`}<//>
      <${Missing} missing=${found.missing} />
      <details><summary>${t('diagnosis.checksPerformed')}</summary>
        <ul class="steps">${found.steps.map((one) => html`<li class=${one.result}><span aria-hidden="true">${MARKS[one.result]}</span><${Step} step=${one} /></li>`)}</ul></details>`}
  </section>`;
}
