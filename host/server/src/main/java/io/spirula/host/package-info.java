/** The process {@code spirula server}, which carries out the decisions of {@code plan}, and its companion commands. */
package io.spirula.host;
