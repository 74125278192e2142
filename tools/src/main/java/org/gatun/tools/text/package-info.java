/** Output formats shared by several tools. */
package org.gatun.tools.text;
