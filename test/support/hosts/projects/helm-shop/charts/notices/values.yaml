text: We ship on weekdays.
