# Operator answers for an unattended run.
point_of_no_return: { unpack: unpack }
confirmations:
  look: { note: The page opens. }
  notify-team: { note: Called Kim Lee. }
