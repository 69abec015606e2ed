import js from '@eslint/js';

export default [
  { ignores: ['static/page.js', 'static/logs.js'] },
  js.configs.recommended,
  // tsc finds undefined names, and knows the scope that the scripts share.
  { files: ['static/*.js'], languageOptions: { sourceType: 'script' }, rules: { 'no-undef': 'off' } },
];
