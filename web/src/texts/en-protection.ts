// Defines the English texts for a key's protection level and a certificate's minimum approvals.
// SPDX-License-Identifier: Apache-2.0
const many = (n: number, one: string, more: string) => (n === 1 ? one : more).replace('#', new Intl.NumberFormat('en').format(n));

export const protection = {
  title: 'Protection',
  manual: 'About protection levels',
  level: 'Level',
  levels: { standard: 'Standard', protected: 'Protected' },
  levelText: {
    standard: 'Administrators manage this key in the browser. A compromised gateway could sign with it, and the audit log would show that.',
    protected: 'Changes to its signing policies need administrator keys, which the gateway does not have.',
  },
  unknown: 'The trust registry has no minimum key policy that lets this organization use the key, so the key cannot sign. Contact your operator.',

  approvals: 'Minimum approvals',
  none: 'None',
  inherited: 'Inherited from {certificate}, which this certificate succeeds.',
  keyMinimum: (n: number) => `The trust registry requires at least ${many(n, '# approval', '# approvals')} for this key.`,
  assurance: 'Minimum approval authentication',
  anyAssurance: 'Any',
  hashes: 'Hash signing',
  allowed: 'Allowed',
  notAllowed: 'Not allowed',
  limit: 'Hourly limit',
  signatures: (n: number) => many(n, '# signature', '# signatures'),
  changes: 'Policy changes',
  unfreezing: 'Unfreezing',
  inBrowser: 'One administrator, in the browser',
  signedBy: (n: number) => `Signed by ${many(n, '# administrator', '# administrators')}, on the command line`,

  edit: 'Change minimum',
  editTitle: 'Minimum approvals',
  editLabel: 'Number of approvals',
  editHint: 'No signing policy with this certificate or its successor can require fewer approvals. A minimum above 0 also rules out hash signing.',
  save: 'Save minimum',
  saved: 'Minimum approvals saved.',
  savedPending: 'The change is saved, but is not in effect yet.',

  protect: 'Protect this key',
  protectText: 'A Protected key requires an approval by e-mail code and signs no hashes. Its signing policies stop signing until an administrator signs them on the command line.',
  protectCommand: 'An operator runs this command with the root key. Set --directory to the path of the trust directory.',
  enrolled: (n: number) => (n === 0 ? 'No administrator is enrolled.' : `Only ${many(n, '# administrator is', '# administrators are')} enrolled.`),
  enrollToProtect: 'Protecting a key requires two administrators with their own keys.',
  enrollToUnfreeze: 'Unfreezing is not possible until an operator enrolls two with the root key.',
  enroll: 'How to enroll administrators',

  /** Shown before the user freezes. */
  unfreezeStandard: 'One global or certificate administrator can lift this freeze in the browser.',
  unfreezeProtected: (n: number) => `This freeze covers a Protected key. To lift it, ${many(n, '# administrator', '# administrators')} must sign with their administrator keys on the command line.`,
};
