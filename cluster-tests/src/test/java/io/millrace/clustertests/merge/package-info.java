/** Many small inserts over three replicas: how well merges keep up, and what they cost. */
@NullMarked
package io.millrace.clustertests.merge;

import org.jspecify.annotations.NullMarked;
