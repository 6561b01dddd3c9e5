umask 077; cp @SOURCE@ @TARGET@.new; mv @TARGET@.new @TARGET@
