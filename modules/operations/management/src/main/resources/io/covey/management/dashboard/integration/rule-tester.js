// A form that evaluates a SQL rule on one message, without publishing it.
import {html} from '../common/page.js';
import {ask} from '../common/api.js';
import {t} from '../i18n/text.js';
import {Card, Failure, Field, Notice, Said, useWork} from '../common/parts.js';

const EXAMPLE_SQL = 'SELECT clientid, payload.temp AS temp FROM "plant/+/state" WHERE temp > 80';
const EXAMPLE_MESSAGE = {clientId: 'pump-7', topic: 'plant/7/state', payload: '{"temp": 93.5}'};

/** @type {Record<string, unknown[]>} the notice kind and the title of each result */
const RESULTS = {
  output: ['good', t('tester.output')],
  no_output: ['info', t('tester.noOutput')],
  topic_mismatch: ['info', t('tester.topicMismatch')],
  failed: ['bad', t('tester.failed')],
  invalid: ['bad', t('tester.invalid')],
};

/** @param {{response: {result: string, rows: string[], message?: string}}} properties */
function Outcome({response}) {
  const [kind, title] = RESULTS[response.result];
  return html`<${Notice} live kind=${kind} title=${title}>${response.message && html`<${Said} whole text=${response.message} />`}<//>
    ${response.rows.length > 0 && html`<pre>${response.rows.join('\n')}</pre>`}`;
}

/** @param {{sql?: string, message?: typeof EXAMPLE_MESSAGE}} properties the initial values of the form */
export function RuleTester({sql = EXAMPLE_SQL, message = EXAMPLE_MESSAGE}) {
  const work = useWork((/** @type {object} */ body) => {
    const request = {method: 'POST', body};
    return ask('rules/test', request);
  });
  /** @param {SubmitEvent & {target: HTMLFormElement}} event */
  function submit(event) {
    event.preventDefault();
    /** @type {Record<string, unknown>} */
    const body = {};
    new FormData(event.target).forEach((value, name) => {
      body[name] = value;
    });
    work.run(body);
  }
  return html`<${Card} title=${t('tester.title')}><form class="stack" onSubmit=${submit} onInput=${work.clear}>
    <${Field} label="SQL"><textarea name="sql" required defaultValue=${sql} spellcheck=${false} /><//>
    <div class="row">
      <${Field} label=${t('common.topic')}><input name="topic" required defaultValue=${message.topic} spellcheck=${false} /><//>
      <${Field} label=${t('common.clientId')}><input name="clientId" defaultValue=${message.clientId} spellcheck=${false} /><//>
    </div>
    <${Field} label=${t('common.payload')} hint=${t('tester.notPublished')}><textarea name="payload" defaultValue=${message.payload} spellcheck=${false} /><//>
    <div class="actions"><button class="main" disabled=${work.busy}>${t('tester.test')}</button></div>
    ${work.failure && html`<${Failure} failure=${work.failure} />`}
    ${work.result && html`<${Outcome} response=${work.result} />`}
  </form><//>`;
}
