/** Tests engines and tools on misconfigured or unusual hosts. */
package org.gatun.test.environment;
