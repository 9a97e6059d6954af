export {
  createClusterAuthority,
  createNodeAuthority,
  issueCosignerCertificate,
  issueNodeCertificate,
} from './certificate-authority.js';
export type { CertificateWithKey } from './certificate-making.js';
export { type CosignerIdentity, NAME_BYTES_MAX } from './cosigner-identity.js';
export {
  type CertificateDescription,
  type CertificateDetails,
  type CertificateReader,
  describeParsedCertificate,
  isStrongSignature,
  loadCertificateReader,
  unknownCritical,
} from './describe-certificate.js';
export { type FileKind, isFileOpenToOthers } from './file-access.js';
export {
  type AllowedNodes,
  checkNodeCertificate,
  checkServerCertificate,
  parseFingerprint,
} from './node-certificate.js';
export {
  holdsPrivateKey,
  isNodeKeyEncrypted,
  keyKindOf,
  NODE_PEM_BYTES_MAX,
  readNodeCertificates,
  readNodeKey,
} from './node-pem.js';
export type { NodeCertificateRole } from './one-certificate.js';
export { earliestEnd, isIssuedBy, isSelfSigned, keyFits } from './one-certificate.js';
export { askOpenSsl, guessVerdict, STRONG_CIPHERS, trustedForNodes, verdictOfSocket } from './openssl-verdict.js';
export { checkNodeServerFiles, type NodeServerFiles, warnOfNodeExpiry } from './server-files.js';
export { parseSubjectAltName } from './subject-alt-name.js';
export {
  checkKeyPermissions,
  checkTlsIdentity,
  EXPIRY_WARNING_DAYS,
  loadTlsIdentity,
  type TlsIdentity,
} from './tls-identity.js';
