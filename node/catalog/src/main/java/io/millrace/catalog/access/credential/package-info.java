/** What a login is compared with, for users of the configuration and of SQL alike: passwords, and the places they may come from. */
@NullMarked
package io.millrace.catalog.access.credential;

import org.jspecify.annotations.NullMarked;
