// The settings in force, each with its source; some can be changed here.
import {html} from './page.js';
import {useState} from './hooks.js';
import {ask, useAnswer, withQuery} from './api.js';
import {t} from './text.js';
import {Answered, Applied, Badge, Card, Dialog, Failure, Field, Table, Title, useWork} from './parts.js';

const SOURCES = {
  default: t('default'),
  file: t('file'),
  environment: t('environment'),
  operator: t('changed here'),
};

function Change({setting, close, done}) {
  const [value, setValue] = useState(setting.value);
  const work = useWork(async () => {
    const result = await ask('configuration', {method: 'PATCH', body: {[setting.key]: value}});
    done();
    return result;
  });
  return html`<${Dialog} title=${t('Change a setting')} close=${close}>
    ${work.result ? html`<${Applied} result=${work.result} title=${t('Changed at all nodes')} />
      <p>${t('It holds until they start again. To keep it, write it into the configuration file as well:')}</p>
      <pre>${setting.key}: ${value}</pre>
      <button class="main" onClick=${close}>${t('Close')}</button>` : html`
      <form class="stack" onSubmit=${(event) => {
        event.preventDefault();
        work.run();
      }}>
        <p>${setting.meaning}</p>
        <${Field} label=${setting.key} hint=${t('Default: {value}', {value: setting.default || t('(empty)')})}><input value=${value} spellcheck=${false} onInput=${(event) => setValue(event.target.value)} /><//>
        ${work.failure && html`<${Failure} failure=${work.failure} />`}
        <div class="actions"><button class="main" disabled=${work.busy}>${t('Save')}</button><button type="button" onClick=${close}>${t('Cancel')}</button></div>
      </form>`}
  <//>`;
}

export function Configuration({me, mayChange}) {
  const [node, setNode] = useState(me.node);
  const [part, setPart] = useState('');
  const [only, setOnly] = useState(false);
  const [changing, change] = useState(null);
  const nodes = useAnswer('nodes');
  const found = useAnswer(withQuery('configuration', {node}));
  const names = nodes.answer?.nodes.map((one) => one.name) ?? [me.node];
  const wanted = (setting) => (!only || setting.source !== 'default')
    && `${setting.key} ${setting.meaning}`.toLowerCase().includes(part.toLowerCase());
  return html`<${Title} text=${t('Configuration')} />
    <${Card}>
      <form class="filters" role="search" onSubmit=${(event) => event.preventDefault()}>
        <${Field} label=${t('Search')}><input type="search" value=${part} placeholder="mqtt.queue" onInput=${(event) => setPart(event.target.value)} /><//>
        ${names.length > 1 && html`<${Field} label=${t('Node')}><select value=${node} onChange=${(event) => setNode(event.target.value)}>${names.map((name) => html`<option value=${name}>${name}</option>`)}</select><//>`}
        <label class="check"><input type="checkbox" checked=${only} onChange=${(event) => setOnly(event.target.checked)} />${t('only what was set')}</label>
      </form>
      <${Answered} from=${found}>${(answer) => html`
        <${Table} label=${t('Settings')} rows=${answer.settings.filter(wanted)} keyOf=${(setting) => setting.key} empty=${t('No setting matches.')} columns=${[
          [t('Setting'), (setting) => html`<code>${setting.key}</code><div class="faint small">${setting.meaning}</div>`],
          [t('Value'), (setting) => html`<code>${setting.value || t('(empty)')}</code>`],
          [t('Source'), (setting) => html`<${Badge} kind=${setting.source === 'default' ? '' : 'info'}>${SOURCES[setting.source] ?? setting.source}<//>`],
          ['', (setting) => mayChange && setting.changeable && html`<button class="small" onClick=${() => change(setting)} aria-label=${t('Change {key}', {key: setting.key})}>${t('Change')}</button>`],
        ]} />`}<//>
    <//>
    ${changing && html`<${Change} setting=${changing} close=${() => change(null)} done=${found.reload} />`}`;
}
