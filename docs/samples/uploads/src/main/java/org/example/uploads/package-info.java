/** This web service keeps files of any size in a Ceph cluster. It does not authenticate its users. */
package org.example.uploads;
