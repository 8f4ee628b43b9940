// The role administrator: all of operator.cedar, and the following.
// A grant puts its patterns in the places of $CONTEXT and $SUBJECT. Without a pattern both are *.

permit (
  principal,
  action in [
    Action::"manageKeys",
    Action::"manageExporters",
    Action::"managePolicy"
  ],
  resource is Registry
)
when { "$CONTEXT" == "*" && "$SUBJECT" == "*" };
