/** The supported notification channels. */
import { z } from 'zod';

export const ChannelName = z.enum(['phone', 'email', 'sms', 'chat', 'status-page']);
