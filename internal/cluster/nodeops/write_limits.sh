echo '@LIMITS@' > @FILE@
