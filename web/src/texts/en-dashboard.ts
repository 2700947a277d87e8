// Defines the English texts of the dashboard, its set-up checklist, and search.
// SPDX-License-Identifier: Apache-2.0
const many = (n: number, one: string, more: string) => (n === 1 ? one : more).replace('#', new Intl.NumberFormat('en').format(n));

export const dashboard = {
  checklist: {
    title: 'Set-up checklist',
    progress: (done: number, all: number) => `${done} of ${all} steps complete`,
    dismiss: 'Dismiss checklist',
    restore: 'Show set-up checklist',
    done: 'Done',
    open: 'To do',
    manual: 'Manual',
    needsRole: (role: string) => `Requires the ${role} role`,
    needsSubmitter: 'Only submitters of a signing policy can submit a request',
    steps: {
      certificate: { title: 'Certificate', text: 'Create a self-signed test certificate, request one from a CA, or import a PFX file.', action: 'Add certificate', role: 'Certificate administrator' },
      users: { title: 'Users', text: 'Invite the people who submit and approve signing requests.', action: 'Invite users', role: 'User administrator' },
      project: { title: 'Project', text: 'A project defines which files are signed, and how.', action: 'Create project', role: 'Project administrator' },
      signingPolicy: { title: 'Signing policies', text: "Open a project and add a policy. It names the certificate, the submitters and the approvers.", action: 'Create policy', role: 'Certificate administrator' },
      ci: { title: 'CI integration', text: "Add a CI user to a policy's submitters. Give it an API token or a trusted build, and copy the snippet from the policy's page.", action: 'Connect CI', role: 'Certificate administrator' },
      signature: { title: 'First signature', text: 'Run your build, or submit a file in the browser.', action: 'Submit request', role: '' },
    },
  },

  pending: 'Waiting for any approver',
  drafts: 'Pending drafts',
  signedIn: (days: number) => `Signed in ${days} days`,
  average: 'Average time to approval',
  noValue: 'None',

  statistics: 'Statistics',
  period: 'Period',
  days: (n: number) => `${n} days`,
  incomplete: 'Countersign is still counting older requests. These figures are incomplete.',
  unavailable: 'Could not load the statistics.',
  showTable: 'Show table',
  requests: 'Requests',

  perDay: 'Requests per day',
  perDayText: 'By outcome, on the day (UTC) on which the request finished.',
  perDaySummary: (n: number, days: number) => `Bar chart of ${many(n, '# request', '# requests')} in ${days} days. The table below has the figures.`,
  noRequests: 'No requests finished in this period.',
  date: 'Date',
  outcomes: { completed: 'Signed', failed: 'Failed', denied: 'Denied', canceled: 'Canceled or expired' },

  approval: 'Time to approval',
  approvalText: 'From submission to the last required approval.',
  noApprovals: 'No requests were approved in this period.',
  upTo: (time: string) => `Up to ${time}`,
  between: (from: string, to: string) => `${from} to ${to}`,
  over: (time: string) => `Over ${time}`,

  perCertificate: 'Signatures per certificate',
  perCertificateText: 'A request with several files counts once.',
  noSignatures: 'No requests were signed in this period.',
  certificate: 'Certificate',

  expiring: 'Expiring certificates',
  noExpiring: 'No certificate expires in the next 60 days.',
  expiration: 'Expiration',
  hasSuccessor: 'Successor scheduled',

  search: {
    label: 'Search',
    placeholder: 'ID, file name, description or SHA-256',
    indexing: 'Countersign is still indexing older requests. The results may be incomplete.',
    from: 'From',
    to: 'To',
    reversed: 'The end date is before the start date.',
    approvers: 'Approved by',
    signedSha256: 'Signed SHA-256',
  },
};
