/** The options by which a client proves who it is and checks who it talks to: passwords and TLS. */
@NullMarked
package io.millrace.client.login;

import org.jspecify.annotations.NullMarked;
