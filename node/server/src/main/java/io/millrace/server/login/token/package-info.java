/**
 * Bearer tokens of an OpenID Connect provider. Nimbus checks signatures and claims, and is used nowhere else.
 */
@NullMarked
package io.millrace.server.login.token;

import org.jspecify.annotations.NullMarked;
