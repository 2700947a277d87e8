// Provides the API client. Paths, parameters and responses are type-checked against docs/openapi.yaml at build time (npm run
// describe).
// SPDX-License-Identifier: Apache-2.0
import createClient from 'openapi-fetch';
import { t } from '../texts/index.ts';
import type { components, paths } from './described.d.ts';

export type Schemas = components['schemas'];
export type Me = Schemas['Me'];
export type Settings = Schemas['Settings'];
export type Session = Schemas['Session'];
export type Token = Schemas['Token'];
export type Request = Schemas['Request'];
export type Row = Schemas['RequestList']['signingRequests'][number];
export type Approvals = Schemas['Approvals'];
export type Policy = Schemas['PolicyList']['signingPolicies'][number];
export type Project = Schemas['ProjectList']['projects'][number];
export type Contents = Schemas['Contents'];
export type Item = Schemas['Item'];
export type Origin = Schemas['Origin'];

/** A failed API call, with a message for the user. */
export class Refusal extends Error {
  /** The prompt to answer, if the call can be repeated with a passkey. */
  passkey: Schemas['PasskeyPrompt'] | undefined;

  constructor(
    /** The HTTP status, or 0 if there was no response. */
    readonly status: number,
    readonly code: string,
    detail: string,
    /** The error messages for each invalid form field. */
    readonly fields: Record<string, string[]> = {},
    readonly organizations: { organizationId: string; organizationName?: string }[] = [],
    readonly triesLeft = 0,
    /** The concurrent changes that caused a 412 response. */
    readonly changes: Schemas['Changes'] = [],
  ) {
    super(detail);
  }
}

const PATIENCE_MS = 40_000;
let csrf = '';
let ended = () => {};

/** Registers the function to call when an API call finds that the session has ended. */
export function whenSignedOut(then: () => void) {
  ended = then;
}

/** Shows the sign-in form, as if the session had ended. */
export function askToSignIn() {
  csrf = '';
  ended();
}

/** Sets the CSRF token for later calls from the current user; null clears it. */
export function signedInAs(me: Me | null) {
  csrf = me?.csrfToken ?? '';
}

async function refusal(response: Response): Promise<Refusal> {
  const problem = (await response.json().catch(() => ({}))) as Partial<Schemas['Problem']>;
  if (response.status === 401 && csrf !== '') {
    csrf = '';
    ended();
  }
  if (problem.code === 'session.two_factor_required') location.reload(); // the application then shows the enrollment page
  const said = t.refusals[problem.code ?? ''] ?? sentence(problem.detail ?? t.states.failed);
  return Object.assign(new Refusal(response.status, problem.code ?? '', said, problem.errors, problem.organizations, problem.triesLeft, problem.changes), { passkey: problem.passkey });
}

/** The API client. A call returns a successful response or throws a Refusal. */
export const api = createClient<paths>({
  baseUrl: location.origin,
  cache: 'no-store',
  redirect: 'error',
  headers: { Accept: 'application/json' },
  fetch: (request) => fetch(request, { signal: AbortSignal.any([request.signal, AbortSignal.timeout(PATIENCE_MS)]) }),
});
api.use({
  onRequest({ request }) {
    if (csrf !== '') request.headers.set('X-CSRF-Token', csrf);
  },
  async onResponse({ response }) {
    if (!response.ok) throw await refusal(response);
  },
  onError: () => new Refusal(0, 'offline', t.states.offlineAnswer),
});

/** Returns the body of a response: `await got(api.GET(...))`. */
export async function got<T>(answer: Promise<{ data?: T }>): Promise<T> {
  return (await answer).data as T;
}

/** Formats text as a sentence: "only the policy's approvers decide" -> "Only the policy's approvers decide." */
export function sentence(text: string): string {
  const begun = text.charAt(0).toUpperCase() + text.slice(1);
  return /[.!?]$/.test(begun) ? begun : `${begun}.`;
}

/** Returns the message to show for an error. */
export function words(cause: unknown): string {
  return cause instanceof Error ? cause.message : t.states.failed;
}

/** Returns the path of a webLink. The browser may reach the application under a different host name than the link has. */
export const pathOf = (link: string): string => new URL(link).pathname;
