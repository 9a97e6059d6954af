export { createClusterAuthority, issueCosignerCertificate } from './certificate-authority.js';
export {
  type CertificateDetails,
  type CertificateReader,
  isStrongSignature,
  loadCertificateReader,
  unknownCritical,
} from './certificate-details.js';
export { keyFits } from './certificate-key.js';
export type { CertificateWithKey } from './certificate-making.js';
export { type CosignerIdentity, NAME_BYTES_MAX } from './cosigner-identity.js';
export { type CertificateDescription, describeParsedCertificate } from './describe-certificate.js';
export { PkiError } from './errors.js';
export { type FileKind, isFileOpenToOthers } from './file-access.js';
export { createNodeAuthority, issueNodeCertificate } from './node-authority.js';
export { checkNodeCertificate, parseFingerprint } from './node-certificate.js';
export type { NodeCertificateRole } from './node-errors.js';
export { holdsPrivateKey, isNodeKeyEncrypted, keyKindOf, readNodeKey } from './node-key.js';
export { NODE_PEM_BYTES_MAX, readNodeCertificates } from './node-pem.js';
export { earliestEnd, isIssuedBy, isSelfSigned } from './one-certificate.js';
export { askOpenSsl, guessVerdict, STRONG_CIPHERS, trustedForNodes, verdictOfSocket } from './openssl-verdict.js';
export { checkServerCertificate } from './server-certificate.js';
export { checkNodeServerFiles, type NodeServerFiles, warnOfNodeExpiry } from './server-files.js';
export { parseSubjectAltName } from './subject-alt-name.js';
export {
  checkKeyPermissions,
  checkTlsIdentity,
  EXPIRY_WARNING_DAYS,
  loadTlsIdentity,
  type TlsIdentity,
} from './tls-identity.js';
