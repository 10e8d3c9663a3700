<!-- The simulator tells of a failing run itself; what its daemons log would be millions of lines. -->
<configuration><root level="OFF"/></configuration>
