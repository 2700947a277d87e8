// Holds the state of forms whose data other users may change concurrently. Input is kept whatever the response is.
// SPDX-License-Identifier: Apache-2.0
import { Refusal, sentence, words, type Schemas } from './client.ts';

const same = (a: unknown, b: unknown) => JSON.stringify(a) === JSON.stringify(b);

/** Tracks the user's edits to a loaded object. */
export class Edited<T extends object> {
  /** The object as it was loaded. */
  base = $state.raw() as T;
  now = $state() as T;

  constructor(base: T) {
    this.base = base;
    this.now = structuredClone(base);
  }

  /** The changed fields. Only these are sent, so other users' changes are kept. */
  get said(): Partial<T> {
    return Object.fromEntries(Object.entries($state.snapshot(this.now) as T).filter(([key, value]) => !same(value, this.base[key as keyof T]))) as Partial<T>;
  }

  /** The changed fields, with null for an optional field that was cleared. */
  get saidOrTakenBack(): Record<string, unknown> {
    return Object.fromEntries(Object.entries(this.said).map(([key, value]) => [key, value === '' ? null : value]));
  }

  get changed(): boolean {
    return Object.keys(this.said).length > 0;
  }

  /** Reapplies the user's edits on top of a newer version that another user saved. */
  meet(newest: T): void {
    const mine = this.said;
    this.base = newest;
    this.now = structuredClone({ ...newest, ...mine });
  }
}

export type Changed = Schemas['Changes'][number];
export type Pending = Schemas['Pending'];
/** Returns whether a change was accepted but is not in effect yet. It waits for signatures (draftId) or for Kafka. */
export const isPending = (answer: object): answer is Pending => 'pending' in answer && answer.pending === true;
/** Returns the header that makes a change conditional on this revision. */
export const ifMatch = (revision: number) => ({ 'If-Match': `"${revision}"` });

/** Tracks one submission of a form and its result. */
export class Attempt {
  busy = $state(false);
  /** True once the change is in effect. */
  done = $state(false);
  pending = $state.raw<Pending | null>(null);
  trouble = $state('');
  /** The error messages by field. */
  wrong = $state.raw<Record<string, string>>({});
  /** The concurrent changes that prevented saving. */
  missed = $state.raw<Changed[]>([]);

  /** 'fields' lists the form's fields. Errors for other fields are shown above the submit button. */
  constructor(private readonly fields: string[] = []) {}

  clear(): void {
    this.done = false;
    this.pending = null;
    this.trouble = '';
    this.wrong = {};
    this.missed = [];
  }

  /** Runs the call and returns its result, or undefined if it failed or another call is still running. */
  async make<T>(call: () => Promise<T>, fields = this.fields): Promise<T | undefined> {
    if (this.busy) return undefined;
    this.busy = true;
    this.clear();
    try {
      const answer = await call();
      this.pending = typeof answer === 'object' && answer !== null && isPending(answer) ? answer : null;
      this.done = this.pending === null;
      return answer;
    } catch (cause) {
      this.refused(cause, fields);
      return undefined;
    } finally {
      this.busy = false;
    }
  }

  private refused(cause: unknown, fields: string[]): void {
    const told = Object.entries(cause instanceof Refusal ? cause.fields : {}).map(([field, why]) => [field, why.map(sentence).join(' ')] as const);
    this.missed = cause instanceof Refusal ? cause.changes : [];
    this.wrong = Object.fromEntries(told.filter(([field]) => fields.includes(field)));
    const others = told.filter(([field]) => !fields.includes(field)).map(([, why]) => why);
    if (others.length > 0) this.trouble = others.join(' ');
    else if (told.length === 0 && this.missed.length === 0) this.trouble = words(cause);
  }
}
