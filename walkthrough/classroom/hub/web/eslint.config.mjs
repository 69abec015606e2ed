import js from '@eslint/js';

// tsc finds undefined names.
export default [{ ignores: ['xterm'] }, js.configs.recommended, { rules: { 'no-undef': 'off' } }];
