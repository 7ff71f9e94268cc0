/**
 * Who may come in, for every face alike. A face reads an {@code Offer} from its own protocol. {@code Authentication} checks it against
 * the users of the configuration, then those that SQL has made, and gives an identity, whose rights each statement resolves anew.
 * Passwords take turns, and wrong ones are answered slowly.
 */
@NullMarked
package io.millrace.server.login;

import org.jspecify.annotations.NullMarked;
