/**
 * Which links of the cluster fail, which nodes give their work up for that, and what time the cluster agrees on.
 *
 * <h2>Layout</h2>
 * <pre>
 * /links   persistent   links/1: for each live node, what it cannot reach, the state of its disk, and whether it is drained
 * </pre>
 *
 * <h2>Steps</h2>
 * Each node repeats these about once a second.
 * <ol>
 * <li>Probe the other nodes, the doubtful brokers and the disk.</li>
 * <li>Read the reports, put the own findings in, and look for the own trouble ({@link io.millrace.coordination.link.LinkGraph}).</li>
 * <li>Decide whether to be drained ({@link io.millrace.coordination.link.SelfDrain}).</li>
 * <li>If the own report has changed, write it, expecting the version of step 2. Act on the decision only after that.</li>
 * </ol>
 * A node without ZooKeeper can commit nothing, so it leaves its consumer groups without asking.
 *
 * <h2>Guarantees</h2>
 * A node drains itself only while another one is at work that does not share its trouble. All reports are in one znode, so two nodes never
 * leave their work to each other. A node comes back at once when the others have gone.
 *
 * <p>Only progress depends on any of this. The commit is as safe if a probe is wrong, or if a report is late.
 */
@NullMarked
package io.millrace.coordination.link;

import org.jspecify.annotations.NullMarked;
