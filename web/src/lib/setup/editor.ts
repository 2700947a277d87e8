// Implements the editor for artifact configurations, with numbered and wrapped lines, schema completion, and inline errors.
// SPDX-License-Identifier: Apache-2.0
import { autocompletion, completionKeymap, snippet } from '@codemirror/autocomplete';
import { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
import { xml } from '@codemirror/lang-xml';
import { HighlightStyle, syntaxHighlighting } from '@codemirror/language';
import { EditorState, StateEffect, StateField } from '@codemirror/state';
import { Decoration, EditorView, WidgetType, highlightSpecialChars, keymap, lineNumbers, type DecorationSet } from '@codemirror/view';
import { tags } from '@lezer/highlight';
import { elements } from 'virtual:artifact-configuration';

export interface Mistake {
  line: number;
  text: string;
}

class Remark extends WidgetType {
  constructor(private readonly text: string) {
    super();
  }
  override eq = (other: Remark) => other.text === this.text;
  override toDOM() {
    const remark = document.createElement('div');
    remark.className = 'remark';
    remark.id = 'remark';
    remark.textContent = this.text;
    return remark;
  }
}

const tell = StateEffect.define<Mistake | null>();
/** An error follows its line during edits, until the next validation result arrives. */
const mistakes = StateField.define<DecorationSet>({
  create: () => Decoration.none,
  update(marks, change) {
    const told = change.effects.find((e) => e.is(tell));
    if (!told) return marks.map(change.changes);
    const mistake = told.value as Mistake | null;
    if (!mistake) return Decoration.none;
    const line = change.state.doc.line(Math.min(Math.max(1, mistake.line), change.state.doc.lines));
    return Decoration.set([Decoration.line({ class: 'mistaken' }).range(line.from), Decoration.widget({ widget: new Remark(mistake.text), block: true, side: 1 }).range(line.to)]);
  },
  provide: (field) => [
    EditorView.decorations.from(field),
    EditorView.contentAttributes.from(field, (marks): Record<string, string> => (marks.size > 0 ? { 'aria-invalid': 'true', 'aria-describedby': 'remark' } : {})),
  ],
});

/** Uses the page's color variables, which are inherited into the editor's shadow root. */
const theme = EditorView.theme({
  '&': { color: 'var(--ink)', fontSize: '0.8125rem', backgroundColor: 'var(--surface)', borderRadius: 'var(--radius-s)' },
  '&.cm-focused': { outline: '3px solid var(--accent)', outlineOffset: '2px' },
  '.cm-scroller': { fontFamily: 'var(--mono)', lineHeight: '1.7' },
  '.cm-content': { caretColor: 'var(--ink)', padding: '0.5rem 0', minHeight: '12rem' },
  '.cm-cursor': { borderLeftColor: 'var(--ink)' },
  '.cm-gutters': { color: 'var(--ink-soft)', backgroundColor: 'transparent', border: '0' },
  '.cm-line': { padding: '0 0.75rem 0 0.25rem' },
  '.mistaken': { backgroundColor: 'var(--bad-soft)' },
  '.remark': { padding: '0 0.75rem 0.5rem 0.25rem', color: 'var(--bad)', backgroundColor: 'var(--bad-soft)', fontFamily: 'var(--font)', fontSize: 'var(--text-s)', fontWeight: '600', lineHeight: '1.4', overflowWrap: 'anywhere' },
  '.cm-tooltip': { color: 'var(--ink)', backgroundColor: 'var(--surface)', border: '1px solid var(--line)', boxShadow: 'var(--shadow)' },
  '.cm-tooltip.cm-tooltip-autocomplete > ul': { fontFamily: 'var(--mono)', maxWidth: 'min(700px, 90vw)' },
  '.cm-tooltip-autocomplete ul li[aria-selected]': { color: 'var(--accent-ink)', backgroundColor: 'var(--accent)' },
});
const colours = HighlightStyle.define([
  { tag: tags.tagName, fontWeight: '650' },
  { tag: [tags.attributeName, tags.angleBracket, tags.comment], color: 'var(--ink-soft)' },
]);
// Completion inserts the quotes and puts the cursor between them.
const attribute = (a: { name: string; values: string[] }) => ({ ...a, completion: { apply: snippet(`${a.name}="\${}"`) } });
const language = xml({ elements: elements.map((e) => ({ ...e, attributes: e.attributes.map(attribute), top: e.name === 'artifact-configuration' })) });

/** An XML editor that reports each change of its text. */
export class Editor {
  private readonly view: EditorView;

  /** Creates the editor in a shadow root, whose style sheets are the only way to add styles under the Content Security Policy. */
  constructor(place: HTMLElement, label: string, text: string, onchange: (text: string) => void) {
    const root = place.shadowRoot ?? place.attachShadow({ mode: 'open', delegatesFocus: true });
    const heard = EditorView.updateListener.of((update) => {
      if (update.docChanged) onchange(update.state.doc.toString());
    });
    const extensions = [
      lineNumbers(),
      highlightSpecialChars(),
      history(),
      EditorView.lineWrapping,
      EditorView.contentAttributes.of({ 'aria-label': label, spellcheck: 'false', translate: 'no' }),
      language,
      autocompletion({ icons: false }),
      syntaxHighlighting(colours),
      keymap.of([...completionKeymap, ...defaultKeymap, ...historyKeymap]), // Tab is not bound, so it moves the focus out of the editor
      mistakes,
      theme,
      heard,
    ];
    this.view = new EditorView({ state: EditorState.create({ doc: text, extensions }), parent: root, root });
  }

  set text(text: string) {
    const doc = this.view.state.doc;
    if (doc.toString() !== text) this.view.dispatch({ changes: { from: 0, to: doc.length, insert: text } });
  }

  set mistake(mistake: Mistake | null) {
    this.view.dispatch({ effects: tell.of(mistake) });
    if (!mistake) return;
    const { from } = this.view.state.doc.line(Math.min(Math.max(1, mistake.line), this.view.state.doc.lines));
    this.view.dispatch({ selection: { anchor: from }, effects: EditorView.scrollIntoView(from, { y: 'center' }) });
    this.view.focus();
  }

  end(): void {
    this.view.destroy();
  }
}

/** Splits the gateway's "Line 5: ..." message into the line number and the text. */
export function mistakeOf(told: string): Mistake {
  const [, line, text] = /^line (\d+)(?:, column \d+)?: ([\s\S]*)$/i.exec(told) ?? [];
  return { line: Number(line ?? 1), text: text ? text.charAt(0).toUpperCase() + text.slice(1) : told };
}
