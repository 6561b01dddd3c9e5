umask 077; cp @SOURCE@ @HOME@
