/**
 * What people install is tried as they install it: the Debian package on an overlay of this machine, the Helm chart by Helm itself and by Kubernetes' own
 * model of its objects. NOTICE is compared with the libraries.
 */
@NullMarked
package io.millrace.packages;

import org.jspecify.annotations.NullMarked;
