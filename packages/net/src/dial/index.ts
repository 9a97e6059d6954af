export { type AddressBook, createAddressBook, type SearchStep } from './address-book.js';
export { type DialDeps, dial } from './dial.js';
export { type DialFailure, formatAddress } from './dial-failure.js';
export { LookupProcesses } from './lookup-processes.js';
