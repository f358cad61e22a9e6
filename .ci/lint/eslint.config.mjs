import js from '@eslint/js';
import globals from 'globals';

export default [
  js.configs.recommended,
  { files: ['modules/*/*/src/main/resources/**'], languageOptions: { globals: globals.browser } },
  { ignores: ['modules/*/*/src/main/resources/**'], languageOptions: { globals: globals.node } },
];
