/**
 * Authentication, shared by all client interfaces. An interface reads an {@code Offer} (the credentials) from its own protocol.
 * {@code Authentication} checks it against the configured users, then those that SQL has made, and returns an identity, whose rights each
 * statement resolves anew. Passwords are checked one at a time, and wrong ones are answered with a delay.
 */
@NullMarked
package io.millrace.server.login;

import org.jspecify.annotations.NullMarked;
