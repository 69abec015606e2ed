// What kuberow diagnose prints for the object in the side panel.
/* exported diagnosisSection */
'use strict';

/**
 * @typedef {{ label: string, text: string }} FindingLine
 * @typedef {{ title: string, lines: FindingLine[], row?: number, revision?: number }} Finding
 * @typedef {{ topic: string, lines: string[] }} Note
 * @typedef {{ revision: number, findings: Finding[], notes?: Note[] }} Diagnosis
 */

/**
 * @param {Finding} finding
 * @param {FindingLine} line
 */
function findingLine({ row, revision }, { label, text }) {
  let content = esc(text);
  if (label === 'Check' || label === 'Run') content = `<button class="copy code" data-copy="${content}">${content}</button>`;
  if (label === 'Since') {
    const link = `#at=${revision}&amp;row=${row}`;
    content = content.replace(`revision ${revision}`, `<a href="${link}">$&</a>`);
  }
  return `${label && `<dt>${esc(label)}</dt>`}<dd>${content}</dd>`;
}

/** @param {Diagnosis} diagnosis */
function diagnosisSection({ findings, notes = [] }) {
  const blocks = findings.map(finding => `<article><h4>${esc(finding.title)}</h4>`
    + `<dl>${finding.lines.map(line => findingLine(finding, line)).join('')}</dl></article>`);
  const verdict = '<p class="soft">No rule finds a problem at this revision.</p>';
  const remarks = notes.map(({ topic, lines }) => `<p class="soft">${esc(topic)}: ${esc(lines.join('; '))}</p>`);
  return (blocks.join('') || verdict) + remarks.join('');
}
