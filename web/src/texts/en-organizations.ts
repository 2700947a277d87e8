// Defines the English texts for the frame, for creating and switching organizations, and for testing webhooks.
// SPDX-License-Identifier: Apache-2.0
export const organizations = {
  frame: {
    verify: 'Verify a file',
    settings: 'Settings',
    help: 'Help',
    newTab: ' (opens in a new tab)',
    search: 'Search signing requests',
    switch: 'Switch organization',
    otherTitle: 'This link belongs to another organization',
    other: 'You are signed in to {name}.',
  },

  general: 'General',
  id: 'Organization ID',
  idHint: 'CI systems and the command line need this ID.',
  manual: 'Learn more',

  singleSignOn: {
    title: 'Single sign-on',
    hint: 'Your operator configures identity providers for the whole installation.',
    manual: 'Set up single sign-on',
    none: 'No identity provider is configured.',
    providers: (names: string[]) => `Users can sign in with ${new Intl.ListFormat('en', { type: 'disjunction' }).format(names)}.`,
  },

  form: {
    organization: 'Organization',
    organizationName: 'Organization name',
    organizationSlug: 'Organization slug',
    slugHint: 'Used in the CLI; cannot be changed.',
    account: 'Your account',
    administrator: 'First administrator',
    yourName: 'Your name',
    name: 'Name',
    slug: 'User slug',
    email: 'E-mail',
    password: 'Password',
    create: 'Create organization',
  },

  setup: {
    title: 'Welcome to Countersign',
    firstRun: 'Create the first organization and your account. You become its global administrator, and you can create further organizations.',
    registered: 'Create your organization and your account. You become its global administrator.',
    deadTitle: 'Invalid or expired link',
    dead: 'This link is invalid, has expired or was already used. If your organization exists, sign in.',
    newTitle: 'This installation has no organization yet',
    new: "Open the first-run link from the gateway's log. To get a new link, run {command} on the server.",
    createdTitle: 'Organization created',
    created: 'Sign-in is not available yet. Try again in a moment.',
  },

  register: {
    title: 'New organization',
    offer: 'Create an organization',
    text: 'Enter your e-mail address to get a link that creates your organization.',
    send: 'Send link',
    sentTitle: 'Check your e-mail',
    sent: 'A link was sent to {address}. It is valid for 24 hours.',
  },

  title: 'Organizations',
  lead: 'You have a separate account in each organization, and you sign in to each.',
  yours: 'Your organizations',
  current: 'Current',
  switchTo: 'Switch',
  another: 'Sign in to another organization',
  unconfirmed: 'Only organizations that you have signed in to in this browser are listed. To list all of them, confirm your e-mail address by resetting your password on the sign-in page.',
  all: 'All organizations',
  allText: 'As an instance administrator you can create organizations. You have no access to their data.',
  add: 'New organization',
  columns: { name: 'Name', status: 'Status', created: 'Created', actions: 'Actions' },
  active: 'Active',
  awaits: 'Invitation pending',
  resend: 'Resend invitation',
  resent: 'Invitation for "{name}" sent again',
  created: 'Organization "{name}" created. An invitation was sent to {address}.',
  createdUninvited: 'Organization "{name}" created, but the invitation could not be sent yet. Use "Resend invitation" when the organization appears in the list.',

  webhooks: {
    failing: 'Failing',
    lastFailed: 'The latest delivery attempt failed {time}{answer}.',
    deliveries: 'Deliveries',
    test: 'Send test',
    testName: 'Test delivery',
  },
};
