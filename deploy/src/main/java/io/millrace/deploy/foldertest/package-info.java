/** {@code millrace test}: applies a folder to a node and a broker of its own, sends its sample messages, and compares the answers of its queries. */
@NullMarked
package io.millrace.deploy.foldertest;

import org.jspecify.annotations.NullMarked;
