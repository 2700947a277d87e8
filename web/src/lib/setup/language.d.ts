// Declares the data that language.js generates from the schema and the documentation at build time.
// SPDX-License-Identifier: Apache-2.0
declare module 'virtual:artifact-configuration' {
  export const elements: { name: string; children: string[]; attributes: { name: string; values: string[] }[] }[];
  export const examples: { title: string; xml: string }[];
}
