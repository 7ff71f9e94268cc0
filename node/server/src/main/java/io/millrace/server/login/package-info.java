/**
 * Who may come in, for every face alike: users with their passwords and networks, checked in one place, and wrong passwords
 * answered slowly. How a user and a password are sent is each face's own matter.
 */
@NullMarked
package io.millrace.server.login;

import org.jspecify.annotations.NullMarked;
