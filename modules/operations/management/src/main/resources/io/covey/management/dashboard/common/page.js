// The page library: html`<b>${text}</b>` makes a part of the page. Texts in it stay texts.
import {h} from '../lib/preact.js';
import htm from '../lib/htm.js';

export {createContext, render} from '../lib/preact.js';
// For type-checked files, which cannot import a library that exists only in the jar.
export {useContext, useEffect, useRef, useState} from '../lib/hooks.js';
/** @type {(strings: TemplateStringsArray, ...values: unknown[]) => object} */
export const html = htm.bind(h);
