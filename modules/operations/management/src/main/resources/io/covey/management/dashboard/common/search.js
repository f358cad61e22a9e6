// A search field that reports its text when typing pauses.
import {html, useEffect, useState} from './page.js';

const PAUSE_MILLIS = 350;

/** @param {{value: string, set: (value: string) => void}} properties further ones are passed to the input element */
export function Search({value, set, ...more}) {
  const [typed, setTyped] = useState(value);
  useEffect(() => setTyped(value), [value]);
  useEffect(() => {
    const timer = typed === value ? 0 : setTimeout(() => set(typed), PAUSE_MILLIS);
    return () => clearTimeout(timer);
  }, [typed]);
  /** @param {{target: HTMLInputElement}} event */
  const input = (event) => setTyped(event.target.value);
  return html`<input type="search" value=${typed} onInput=${input} autocomplete="off" spellcheck=${false} ...${more} />`;
}
