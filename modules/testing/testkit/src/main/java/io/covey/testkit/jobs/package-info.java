/** Owns the workloads of job queues: groups with backlogs, retries and rewinds. */
@NullMarked
package io.covey.testkit.jobs;

import org.jspecify.annotations.NullMarked;
